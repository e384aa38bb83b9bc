using System.Runtime.InteropServices;
using Tsdb.AspNetCore.Queries;
using Tsdb.Server.Monitoring;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Reloading;

/// <summary>On SIGHUP, reloads every file that can change without a restart, and reopens the query log.</summary>
internal sealed partial class HangUpListener(
    PemCertificate certificate, QueryLog queries, ILogger<HangUpListener> logger, WebConfigReloader? web = null, MonitoringHost? monitoring = null)
    : IHostedService, IDisposable
{
    private PosixSignalRegistration? _registration;

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        _registration = OperatingSystem.IsWindows() ? null : PosixSignalRegistration.Create(PosixSignal.SIGHUP, Reload);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public void Dispose() => _registration?.Dispose();

    private void Reload(PosixSignalContext signal)
    {
        signal.Cancel = true;
        Try(() => web?.Reload());
        Try(() => certificate.Reload());
        Try(() => monitoring?.Reload());
        Try(queries.Reopen);
        LogReloaded(logger);
    }

    // An exception that leaves a signal handler ends the process.
    private void Try(Action step)
    {
        try
        {
            step();
        }
        catch (Exception failure)
        {
            LogFailed(logger, failure);
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Finished the reload after SIGHUP")]
    private static partial void LogReloaded(ILogger logger);

    [LoggerMessage(2, LogLevel.Error, "A part of the reload after SIGHUP failed")]
    private static partial void LogFailed(ILogger logger, Exception failure);
}
