using System.Collections.Concurrent;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Discovery;

namespace Tsdb.Monitoring.Scraping;

/// <summary>A job with its HTTP client and its current targets. Updated by one thread at a time; any thread may read it.</summary>
internal sealed class ScrapeJob(ScrapeConfig config, HttpMessageInvoker client)
{
    private Dictionary<TargetGroup, ScrapeTarget[]> _byGroup = new(ReferenceEqualityComparer.Instance);
    private volatile ScrapeTarget[] _kept = [];
    private volatile ScrapeTarget[] _dropped = [];
    private volatile ScrapeTarget? _firstInvalid;

    public ScrapeConfig Config => config;

    public HttpMessageInvoker Client => client;

    /// <summary>The metric families that its targets share.</summary>
    public ConcurrentDictionary<string, TargetMetadata.Family> Families { get; } = [];

    /// <summary>The distinct targets that relabeling keeps.</summary>
    public IReadOnlyList<ScrapeTarget> Kept => _kept;

    /// <summary>All targets that relabeling drops.</summary>
    public IReadOnlyList<ScrapeTarget> Dropped => _dropped;

    /// <summary>The first target that has an error; null if there is none.</summary>
    public ScrapeTarget? FirstInvalid => _firstInvalid;

    /// <summary>Relabels the groups that have changed, and returns their invalid targets.</summary>
    public ScrapeTarget[] Update(IReadOnlyList<TargetGroup> groups)
    {
        (Dictionary<TargetGroup, ScrapeTarget[]> former, _byGroup) = (_byGroup, new(ReferenceEqualityComparer.Instance));
        foreach (TargetGroup group in groups)
        {
            _byGroup[group] = former.GetValueOrDefault(group) ?? ScrapeTarget.Of(config, group);
        }

        IEnumerable<ScrapeTarget> all = _byGroup.Values.SelectMany(targets => targets);
        _kept = [.. all.Where(target => target.IsKept).DistinctBy(target => target.Hash)];
        _dropped = [.. all.Where(target => target is { IsKept: false, Error: null })];
        _firstInvalid = all.FirstOrDefault(target => target.Error is not null);
        return [.. _byGroup.Where(group => !former.ContainsKey(group.Key)).SelectMany(group => group.Value).Where(target => target.Error is not null)];
    }
}
