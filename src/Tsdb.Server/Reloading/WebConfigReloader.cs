using Tsdb.Embedded.Configuration;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Reloading;

/// <summary>Applies changes of the web configuration. As in Prometheus, they need no signal. Safe for concurrent use.</summary>
internal sealed partial class WebConfigReloader(
    ServerOptions options, BasicUsers users, PemCertificate certificate, TimeProvider time, ILogger<WebConfigReloader> logger) : BackgroundService
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new(); // guards the fields below
    private PrometheusWebConfig _applied = options.Web!;
    private string? _loggedError;

    /// <summary>Reads the file. After an error the previous content stays in effect.</summary>
    public void Reload()
    {
        lock (_gate)
        {
            try
            {
                Apply(PrometheusWebConfig.Read(_applied.Path));
                _loggedError = null;
            }
            catch (SettingException error)
            {
                if (error.Message != _loggedError)
                {
                    _loggedError = error.Message;
                    LogNotReloaded(logger, error.Message);
                }
            }
        }
    }

    /// <inheritdoc/>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        Apply(PrometheusWebConfig.Read(_applied.Path)); // a node that restarts in process still has the options of its first start
        return base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new BackgroundLoop("web_config_reload", CheckInterval, time).RunAsync(BackgroundLoop.Round(Reload), logger, stoppingToken);

    private void Apply(PrometheusWebConfig web)
    {
        if (web.Tls.HasValue != _applied.Tls.HasValue)
        {
            throw new SettingException($"{web.Path}: turning TLS on or off needs a restart");
        }

        // A file that is being rewritten is briefly empty, which must not open the server.
        if (web.Users.Count == 0 && users.Exist && options.Anonymous != AccessRights.None)
        {
            throw new SettingException($"{web.UsersPosition}allowing anonymous requests again needs a restart");
        }

        if (web.Tls != _applied.Tls)
        {
            certificate.Reload(Overridden(web.Tls!.Value));
        }

        if (!web.Users.SequenceEqual(_applied.Users))
        {
            users.Replace(web.Users);
            LogUsersReloaded(logger, web.Users.Count, web.Path);
        }

        _applied = web;
    }

    // A path that another setting supplied at startup stays.
    private TlsFiles Overridden(TlsFiles read)
    {
        return new TlsFiles(Choose(files => files.Certificate), Choose(files => files.Key), Choose(files => files.ClientAuthority));

        string Choose(Func<TlsFiles, string> pathOf) => pathOf(options.Tls) == pathOf(options.Web!.Tls!.Value) ? pathOf(read) : pathOf(options.Tls);
    }

    [LoggerMessage(1, LogLevel.Information, "Reloaded {Count} users from {Path}")]
    private static partial void LogUsersReloaded(ILogger logger, int count, string path);

    [LoggerMessage(2, LogLevel.Error, "The web configuration was not reloaded, and the former one stays in effect: {Reason}")]
    private static partial void LogNotReloaded(ILogger logger, string reason);
}
