using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Registering;

/// <summary>Keeps the <see cref="BootstrapSecret"/> in the data directory while no token exists. Safe for concurrent use.</summary>
internal sealed partial class BootstrapSecretFile(ServerOptions options, RegistryStore registry, ILogger<BootstrapSecretFile> logger)
{
    private readonly Lock _gate = new(); // guards the file

    public string FullPath { get; } = Path.GetFullPath(Path.Combine(options.DataDirectory, BootstrapSecret.FileName));

    /// <summary>Creates the file if no token exists, and deletes it once one does. This process must own the data directory.</summary>
    public void Start()
    {
        registry.Changing += Update;
        Update(registry.Current);
    }

    /// <summary>Returns the secret. A missing or truncated file is created anew.</summary>
    /// <exception cref="RequestException">The file cannot be read or written.</exception>
    public string ReadOrCreate()
    {
        lock (_gate)
        {
            try
            {
                string secret = File.Exists(FullPath) ? File.ReadAllText(FullPath).Trim() : "";
                return TokenSecret.IsComplete(secret, BootstrapSecret.Prefix) ? secret : Create();
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                throw new RequestException(StatusCodes.Status503ServiceUnavailable, $"Cannot store the bootstrap secret: {error.Message}");
            }
        }
    }

    // The file exists only while it is needed. A request for the first token creates it too, so a failure here is harmless.
    private void Update(Registry current)
    {
        try
        {
            if (!current.Tokens.IsEmpty || options.StaticTokens.Count > 0)
            {
                File.Delete(FullPath);
            }
            else if (!OpenSsl.IsMissing)
            {
                ReadOrCreate();
            }
        }
        catch (Exception error) when (error is RequestException or IOException or UnauthorizedAccessException)
        {
            LogNotUpdated(logger, FullPath, error.Message);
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

        File.Delete(FullPath);
        using var file = new StreamWriter(FullPath, creation);
        file.Write($"{secret}\n");
        return secret;
    }

    [LoggerMessage(1, LogLevel.Warning, "Cannot update the bootstrap secret {Path}: {Reason}")]
    private static partial void LogNotUpdated(ILogger logger, string path, string reason);
}
