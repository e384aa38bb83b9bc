using System.Diagnostics;
using System.Runtime.Versioning;
using System.ServiceProcess;
using Microsoft.Extensions.Hosting.WindowsServices;

namespace Tsdb.Server.Hosting;

/// <summary>Runs the server as a Windows service, which logs to the event log and resolves relative paths against <c>%ProgramData%\TsdbServer</c>.</summary>
/// <remarks>The library's own lifetime ends the service with the first host, but a cluster member may start another host in the same process.</remarks>
[SupportedOSPlatform("windows")]
internal sealed class WindowsService : ServiceBase
{
    // The source and event ID of .NET's own logger, which need no registration.
    private const string EventSource = ".NET Runtime";
    private const int PlainMessage = 1000;

    private readonly Func<Action<IServiceCollection>?, Task<int>> _serve;
    private readonly TaskCompletionSource _stopRequested = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _serving = Task.CompletedTask; // set by OnStart, awaited by OnStop

    private WindowsService(Func<Action<IServiceCollection>?, Task<int>> serve)
    {
        _serve = serve;
        ServiceName = "tsdb";
        CanShutdown = true;
        AutoLog = false;
    }

    /// <summary>Runs the server, as a service if the process was started as one.</summary>
    /// <param name="serve">Runs the server with additional services, and returns its exit code.</param>
    public static Task<int> RunAsync(Func<Action<IServiceCollection>?, Task<int>> serve)
    {
        if (!WindowsServiceHelpers.IsWindowsService())
        {
            return serve(null);
        }

        using var service = new WindowsService(serve);
        Run(service);
        return Task.FromResult(service.ExitCode);
    }

    /// <inheritdoc/>
    protected override void OnStart(string[] args)
    {
        string home = Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.CommonApplicationData), "TsdbServer");
        Environment.CurrentDirectory = Directory.CreateDirectory(home).FullName; // a service starts in System32
        _serving = Task.Run(ServeAsync);
    }

    /// <inheritdoc/>
    protected override void OnStop()
    {
        _stopRequested.TrySetResult();
        _serving.GetAwaiter().GetResult(); // Windows considers the service stopped when this returns
    }

    /// <inheritdoc/>
    protected override void OnShutdown() => OnStop();

    private async Task ServeAsync()
    {
        await using var errors = new StringWriter();
        Console.SetError(errors); // a service has no console for startup errors
        try
        {
            ExitCode = await _serve(services => services
                .AddLogging(logging => logging.AddEventLog())
                .AddHostedService(provider => new StopRelay(_stopRequested.Task, provider.GetRequiredService<IHostApplicationLifetime>())));
        }
        catch (Exception error)
        {
            await errors.WriteAsync(error.ToString());
            ExitCode = 1;
        }

        if (ExitCode != 0)
        {
            EventLog.WriteEntry(EventSource, $"TsdbServer: {errors}", EventLogEntryType.Error, PlainMessage);
        }

        if (!_stopRequested.Task.IsCompleted)
        {
            Environment.Exit(ExitCode); // Windows restarts a service whose process exits unexpectedly
        }
    }

    private sealed class StopRelay(Task stopRequested, IHostApplicationLifetime lifetime) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await stopRequested.WaitAsync(stoppingToken);
            lifetime.StopApplication();
        }
    }
}
