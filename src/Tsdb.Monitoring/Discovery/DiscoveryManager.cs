using System.Diagnostics.Metrics;
using Tsdb.Monitoring.Discovery.Kubernetes;
using Tsdb.Monitoring.Sources;

namespace Tsdb.Monitoring.Discovery;

/// <summary>Runs the providers of named sets, such as jobs, and holds their target groups. Thread-safe.</summary>
internal sealed class DiscoveryManager : IAsyncDisposable
{
    private readonly MonitoringServices _services;
    private readonly WatchPool _watches;
    private readonly Lock _gate = new();
    private readonly List<Task> _stopping = []; // guarded by _gate
    private Dictionary<string, Provider> _providers = []; // by key; guarded by _gate
    private volatile Dictionary<string, TargetSet> _sets = []; // replaced whole under _gate

    /// <summary>Creates a manager without sets.</summary>
    /// <param name="services">The shared services.</param>
    /// <param name="name">Its name in metrics: <c>scrape</c> or <c>notify</c>.</param>
    public DiscoveryManager(MonitoringServices services, string name)
    {
        (_services, _watches) = (services, new WatchPool(services));
        DiscoveryMetrics.Register(services.Meter);
        services.Meter.CreateObservableGauge(
            "prometheus_sd_discovered_targets",
            () => _sets.Select(set => new Measurement<long>(
                set.Value.Groups.Sum(group => group.Targets.Count), new KeyValuePair<string, object?>("name", name), new("config", set.Key))),
            description: "Discovered targets, before relabeling.");
    }

    /// <summary>Raised on any thread after groups or errors have changed, and by <see cref="Apply"/>. Handlers must be quick.</summary>
    public event Action? Changed;

    /// <summary>
    /// Replaces all sets. Unchanged providers keep running, and equal ones are shared. A changed set keeps its former groups until its new providers have
    /// reported, so that a reload does not interrupt scraping.
    /// </summary>
    public void Apply(IReadOnlyDictionary<string, IReadOnlyList<DiscoveryConfig>> sets)
    {
        lock (_gate)
        {
            (Dictionary<string, Provider> providers, Dictionary<string, TargetSet> next) = ([], []);
            foreach ((string name, IReadOnlyList<DiscoveryConfig> configs) in sets)
            {
                TargetSet former = _sets.GetValueOrDefault(name, TargetSet.Empty);
                foreach (DiscoveryConfig config in configs.Where(config => !providers.ContainsKey(config.Key)))
                {
                    providers[config.Key] = _providers.GetValueOrDefault(config.Key)
                        ?? new Provider(config, _services, _watches, former.Groups, () => Changed?.Invoke());
                }

                next[name] = former.ChangeTo([.. configs.Select(config => providers[config.Key]).Distinct()]);
            }

            _stopping.RemoveAll(task => task.IsCompletedSuccessfully);
            _stopping.AddRange(_providers.Values.Except(providers.Values).Select(provider => provider.DisposeAsync().AsTask()));
            (_providers, _sets) = (providers, next);
        }

        Changed?.Invoke();
    }

    /// <summary>Returns the current groups of a set; none for an unknown set. An unchanged group keeps its identity.</summary>
    public IReadOnlyList<TargetGroup> GroupsOf(string set) => _sets.GetValueOrDefault(set, TargetSet.Empty).Groups;

    /// <summary>Returns true if every provider of a set has succeeded once.</summary>
    public bool HasReported(string set) => _sets.GetValueOrDefault(set, TargetSet.Empty).Providers.All(provider => provider.Result.HasReported);

    /// <summary>Returns the current failures of a set's providers.</summary>
    public IReadOnlyList<string> ErrorsOf(string set) => [.. _sets.GetValueOrDefault(set, TargetSet.Empty).Providers.SelectMany(one => one.Result.Errors)];

    public async ValueTask DisposeAsync()
    {
        Changed = null;
        Apply(new Dictionary<string, IReadOnlyList<DiscoveryConfig>>());
        Task stopped;
        lock (_gate)
        {
            stopped = Task.WhenAll(_stopping);
        }

        await stopped.ConfigureAwait(false);
    }

    // Held has the groups of removed providers, which stay until all of Awaited have reported.
    private sealed record TargetSet(Provider[] Providers, Provider[] Awaited, TargetGroup[] Held)
    {
        public static TargetSet Empty { get; } = new([], [], []);

        public IReadOnlyList<TargetGroup> Groups
        {
            get
            {
                TargetGroup[] held = StillHeld; // read first: a provider that reports in between must not leave a gap
                return [.. Providers.SelectMany(provider => provider.Result.Groups).Concat(held).Distinct<TargetGroup>(ReferenceEqualityComparer.Instance)];
            }
        }

        private TargetGroup[] StillHeld => Awaited.All(provider => provider.Result.HasReported) ? [] : Held;

        public TargetSet ChangeTo(Provider[] providers)
        {
            Provider[] added = [.. providers.Except(Providers).Where(provider => !provider.Result.HasReported)];
            IEnumerable<Provider> removed = added.Length > 0 ? Providers.Except(providers) : [];
            return new TargetSet(providers, [.. added, .. Awaited.Intersect(providers)], [.. StillHeld, .. removed.SelectMany(one => one.Result.Groups)]);
        }
    }
}
