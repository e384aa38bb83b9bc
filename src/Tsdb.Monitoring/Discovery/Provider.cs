using Microsoft.Extensions.Logging;
using Tsdb.Monitoring.Discovery.Kubernetes;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Sources;
using Tsdb.Storage.Threads;

namespace Tsdb.Monitoring.Discovery;

/// <summary>A running <see cref="DiscoveryConfig"/> and its last result. Only its own task reports; any thread may read.</summary>
internal sealed class Provider : IAsyncDisposable
{
    private readonly DiscoveryConfig _config;
    private readonly Action _changed;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _task;
    private IReadOnlyList<TargetGroup> _known; // groups whose identity the next result keeps
    private int _failureCount; // consecutive
    private volatile ProviderResult _result = new([], [], HasReported: false);

    /// <summary>Starts a provider.</summary>
    /// <param name="config">Its settings.</param>
    /// <param name="services">The shared services.</param>
    /// <param name="watches">The shared Kubernetes watches.</param>
    /// <param name="known">Groups of the providers that it replaces; an equal group keeps its identity.</param>
    /// <param name="changed">Called from its task after <see cref="Result"/> has changed.</param>
    public Provider(DiscoveryConfig config, MonitoringServices services, WatchPool watches, IReadOnlyList<TargetGroup> known, Action changed)
    {
        (_config, Services, Watches, _known, _changed) = (config, services, watches, known, changed);
        _logger = services.Logging.CreateLogger<DiscoveryManager>();
        DiscoveryMetrics.CountFailures(services.Meter, config.Mechanism, 0);
        if (config is StaticDiscoveryConfig listed)
        {
            _result = new ProviderResult(KeepIdentities(listed.Groups), [], HasReported: true);
        }

        CancellationToken stop = _stop.Token;
        _task = Task.Run(() => RepeatAsync(() => config.RunAsync(this, stop), Pause, stop), CancellationToken.None);

        TimeSpan Pause() => _failureCount == 0 ? Timeout.InfiniteTimeSpan : PauseFor(TimeSpan.FromMinutes(1));
    }

    public MonitoringServices Services { get; }

    public WatchPool Watches { get; }

    public ProviderResult Result => _result;

    /// <summary>Publishes all current groups, and the failures of the parts that could not be refreshed.</summary>
    public void Report(IReadOnlyList<TargetGroup> groups, IReadOnlyList<string> errors)
    {
        ProviderResult former = _result;
        _failureCount = errors.Count == 0 ? 0 : _failureCount + 1;
        DiscoveryMetrics.CountFailures(Services.Meter, _config.Mechanism, errors.Count);
        foreach (string error in errors.Except(former.Errors))
        {
            DiscoveryLog.Failed(_logger, _config.Mechanism, error);
        }

        if (errors.Count == 0 && former.Errors is [string last, ..])
        {
            DiscoveryLog.Recovered(_logger, _config.Mechanism, last);
        }

        bool isSame = groups.SequenceEqual(former.Groups, TargetGroup.ByContent);
        if (!isSame || !errors.SequenceEqual(former.Errors) || (errors.Count == 0 && !former.HasReported))
        {
            _result = new ProviderResult(isSame ? former.Groups : KeepIdentities(groups), errors, former.HasReported || errors.Count == 0);
            _changed();
        }
    }

    /// <summary>Publishes a failure; the last groups stay.</summary>
    public void Fail(string error) => Report(_result.Groups, [error]);

    /// <summary>Returns the time until the next refresh. Until the first success there are no targets to keep, so retries come sooner.</summary>
    public TimeSpan PauseFor(TimeSpan interval) =>
        _result.HasReported ? interval : new Backoff(TimeSpan.FromSeconds(1), interval).After(Math.Max(1, _failureCount));

    /// <summary>Refreshes until it is canceled. An exception is reported as a failure.</summary>
    public Task RepeatAsync(Func<Task> refresh, Func<TimeSpan> pause, CancellationToken cancellationToken) =>
        new BackgroundLoop("discovery", _ => pause(), Services.Time).RunAsync(refresh, error => Fail(HttpErrors.Describe(error)), cancellationToken);

    /// <summary>Fetches all groups from a server at an interval, which is also the timeout, until it is canceled. Failures start with its name.</summary>
    public Task PollAsync(string server, TimeSpan interval, Func<CancellationToken, Task<TargetGroup[]>> fetch, CancellationToken cancellationToken)
    {
        return RepeatAsync(RefreshAsync, () => PauseFor(interval), cancellationToken);

        async Task RefreshAsync()
        {
            using var timeout = new CancellationTokenSource(interval, Services.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                Report(await fetch(either.Token).ConfigureAwait(false), []);
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                Fail($"{server}: {HttpErrors.Describe(error)}");
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _task.ConfigureAwait(false);
        _stop.Dispose();
    }

    private IReadOnlyList<TargetGroup> KeepIdentities(IReadOnlyList<TargetGroup> groups)
    {
        var known = new HashSet<TargetGroup>(_known, TargetGroup.ByContent);
        return _known = [.. groups.Select(group => known.TryGetValue(group, out TargetGroup? same) ? same : group)];
    }
}
