using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Decides who may create the first access token without credentials. Safe for concurrent use.</summary>
/// <remarks>
/// The request must be local. A proxy can make any request look local, so if the settings suggest a proxy, the caller must also send the
/// <see cref="BootstrapSecret"/> to prove that it can read the data directory.
/// </remarks>
internal sealed partial class FirstTokenGuard(ServerOptions options, RegistryStore registry, DatabaseHost host, ILogger<FirstTokenGuard> logger)
    : BackgroundService
{
    private readonly string _path = Path.GetFullPath(Path.Combine(options.DataDirectory, BootstrapSecret.FileName));
    private readonly Lock _gate = new(); // guards the file

    private bool NeedsSecret => options.Provider is not null || options.Http.TrustedOrigins.Count > 0 || options.Http.PathPrefix.Length > 0;

    /// <summary>Checks that a request may create the first token.</summary>
    /// <exception cref="RequestException">The request is not local, or lacks the bootstrap secret.</exception>
    public void Authorize(HttpContext context)
    {
        if (LocalRequests.WhyNotLocal(context) is { } reason)
        {
            throw new RequestException(
                StatusCodes.Status403Forbidden,
                "The first token must be created on the server's own machine, at a loopback address and without a proxy. " +
                $"This request is not local: {reason}.");
        }

        string sent = context.Request.Headers[BootstrapSecret.Header].ToString().Trim();
        if (NeedsSecret && !CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(sent.AsSpan()), MemoryMarshal.AsBytes(ReadOrCreate().AsSpan())))
        {
            context.Response.OnStarting(() => Task.FromResult(context.Response.Headers[BootstrapSecret.PathHeader] = Uri.EscapeDataString(_path)));
            throw new RequestException(
                StatusCodes.Status403Forbidden,
                $"An identity provider or a proxy is configured, so the first token needs the bootstrap secret. Run tsdb token create as a user who can read " +
                $"{_path}, or send that file's content in the header {BootstrapSecret.Header}.");
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await host.WhenReady.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (host.WhenReady.IsCompletedSuccessfully) // the data directory exists and this process owns it
        {
            registry.Changing += Update;
            Update(registry.Current);
        }
    }

    // The file exists only while it is needed. Authorize creates it too, so a failure here is harmless.
    private void Update(Registry current)
    {
        try
        {
            if (!current.Tokens.IsEmpty || options.StaticTokens.Count > 0)
            {
                File.Delete(_path);
            }
            else if (NeedsSecret && !OpenSsl.IsMissing)
            {
                ReadOrCreate();
            }
        }
        catch (Exception error) when (error is RequestException or IOException or UnauthorizedAccessException)
        {
            LogNotUpdated(logger, _path, error.Message);
        }
    }

    private string ReadOrCreate()
    {
        lock (_gate)
        {
            try
            {
                string secret = File.Exists(_path) ? File.ReadAllText(_path).Trim() : "";
                return TokenSecret.IsComplete(secret, BootstrapSecret.Prefix) ? secret : Create();
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                throw new RequestException(StatusCodes.Status503ServiceUnavailable, $"Cannot store the bootstrap secret: {error.Message}");
            }
        }
    }

    private string Create()
    {
        string secret = TokenSecret.Create(BootstrapSecret.Prefix);
        var creation = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            creation.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite; // even if other users can read the directory
        }

        File.Delete(_path);
        using var file = new StreamWriter(_path, creation);
        file.Write($"{secret}\n");
        return secret;
    }

    [LoggerMessage(1, LogLevel.Warning, "Cannot update the bootstrap secret {Path}: {Reason}")]
    private static partial void LogNotUpdated(ILogger logger, string path, string reason);
}
