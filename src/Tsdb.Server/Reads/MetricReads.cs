using System.Collections.Concurrent;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Query;
using Tsdb.Storage.StateFiles.Formats;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Server.Reads;

/// <summary>What the requests and rules of this node have read, and since when that record is complete. Safe for concurrent use.</summary>
/// <remarks>Users drop metrics on its word, so every simplification counts too much as read, or shortens the observation.</remarks>
internal sealed class MetricReads(TimeProvider time) : IReadRecorder
{
    private const int MaxMatcherLength = 4 << 10;
    private const int MaxMatchers = 16;

    /// <summary>After a longer stop, dashboards and rules have missed their reads, or the directory was used elsewhere.</summary>
    private static readonly TimeSpan MaxDowntime = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<TenantId, TenantReads> _tenants = [];
    private readonly Lock _gate = new(); // guards the fields below
    private HashSet<string> _roster = [];
    private long _sinceMs = time.GetUtcNow().ToUnixTimeMilliseconds();

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc/>
    public void Record(TenantId tenant, IReadOnlyList<LabelMatcher> matchers)
    {
        TenantReads reads = _tenants.GetOrAdd(tenant, static _ => new TenantReads());
        long timeMs = (NowMs / 1000 * 1000) + 999; // the end of the second, which is never before the read
        for (int i = 0; i < matchers.Count; i++)
        {
            if (matchers[i] is { Type: MatchType.Equal, Name: LabelNames.MetricName, Value: var name })
            {
                reads.Record(name, isName: true, timeMs);
                return;
            }
        }

        reads.Record(SelectorOf(matchers), isName: false, timeMs);
    }

    /// <summary>Copies a tenant's reads.</summary>
    public LastReads Of(TenantId tenant)
    {
        lock (_gate)
        {
            return _tenants.GetValueOrDefault(tenant)?.Copy(_sinceMs) ?? new LastReads(_sinceMs, [], []);
        }
    }

    /// <summary>Forgets the reads of deleted tenants.</summary>
    public void KeepOnly(IEnumerable<TenantId> tenants)
    {
        foreach (TenantId deleted in _tenants.Keys.Except(tenants))
        {
            _tenants.TryRemove(deleted, out _);
        }
    }

    /// <summary>Restarts the observation if an entry has left the roster: the reads of a node leave with it.</summary>
    public void Review(IReadOnlyCollection<string> roster)
    {
        lock (_gate)
        {
            _sinceMs = _roster.IsSubsetOf(roster) ? _sinceMs : Math.Max(_sinceMs, NowMs);
            _roster = [.. roster];
        }
    }

    /// <summary>Continues the observation of a run that stopped cleanly. Call it before the first read.</summary>
    public void Resume(ReadsFile saved)
    {
        lock (_gate)
        {
            long downtimeMs = NowMs - saved.StoppedMs;
            (_sinceMs, _roster) = downtimeMs >= 0 && downtimeMs <= MaxDowntime.TotalMilliseconds ? (saved.SinceMs, [.. saved.Roster]) : (_sinceMs, _roster);
            foreach ((TenantId tenant, LastReads reads) in saved.Tenants)
            {
                _tenants.GetOrAdd(tenant, static _ => new TenantReads()).Add(reads);
            }
        }
    }

    /// <summary>Ends the observation. Call it after the last read.</summary>
    public ReadsFile Stop(IEnumerable<string> roster)
    {
        lock (_gate)
        {
            return new ReadsFile(
                _sinceMs, NowMs, [.. _roster.Union(roster)], _tenants.ToDictionary(tenant => tenant.Key, tenant => tenant.Value.Copy(_sinceMs)));
        }
    }

    // Dropping a matcher only widens a selector. One that lists names loses its other matchers, which change with every variable of a dashboard.
    private static string SelectorOf(IReadOnlyList<LabelMatcher> matchers)
    {
        LabelMatcher[] kept = [.. matchers.Where(matcher => matcher.Name.Length + matcher.Value.Length <= MaxMatcherLength).Take(MaxMatchers)];
        LabelMatcher[] names = [.. kept.Where(matcher => matcher is { Type: MatchType.Matches, Name: LabelNames.MetricName } && !matcher.Matches("x"u8))];
        return $"{{{string.Join(',', (names is [] ? kept : names).Select(Text))}}}";

        // The name is quoted, since it may contain any character.
        static string Text(LabelMatcher matcher) =>
            new LabelMatcher(MatchType.Equal, "_", matcher.Name).ToString()["_=".Length..] + matcher.ToString()[matcher.Name.Length..];
    }
}
