using System.Runtime.CompilerServices;
using Tsdb.Model.Elections;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage.State;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Elections;

/// <summary>Decides the HA elections of all tenants, on the primary that has virtual shard 0. Thread-safe.</summary>
/// <remarks>Terms are state records. When a replica was last heard is only in memory, because silence while this node did not listen must not count.</remarks>
internal sealed class ElectionStore(StateLog state)
{
    private static readonly TimeSpan MinIdleTime = TimeSpan.FromHours(1); // before a cluster has to make room for another

    // By record, so that a change from another node, a move or a tenant's deletion ends a watch. Guarded by the state's lock.
    private readonly ConditionalWeakTable<StateRecord, Watch> _watches = [];

    private StateTable Table => state.TableOf(StateKind.Election);

    /// <summary>Decides on claims. The results must not be used before <see cref="SaveAsync"/> has completed.</summary>
    /// <exception cref="UnavailableException">This node accepts no writes now.</exception>
    public ClaimResult[] Decide(TenantId tenant, IReadOnlyList<ReplicaClaim> claims, ElectionRules rules)
    {
        var results = new ClaimResult[claims.Count];
        bool isFull = false;
        for (int i = 0; i < results.Length; i++)
        {
            byte[] key = Text.UTF8.GetBytes(claims[i].Cluster);
            lock (state.Gate) // per claim, since other tenants wait for it
            {
                Watch? watch = Table.Find(tenant, key) is { } record ? WatchOf(record, rules.Time) : null;
                if (claims[i].Kind == ClaimKind.Observe)
                {
                    results[i] = new ClaimResult(watch?.Election, watch?.IsHeard == true, TimeSpan.Zero);
                    continue;
                }

                isFull = isFull || (watch is null && !TryMakeRoom(tenant, rules));
                results[i] = watch is null && isFull
                    ? new ClaimResult(null, IsConfirmed: false, rules.ReportInterval)
                    : Decide(tenant, key, watch, claims[i], rules);
            }
        }

        return results;
    }

    /// <inheritdoc cref="StateLog.SaveAsync"/>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => state.SaveAsync(StateKind.Election, cancellationToken);

    /// <summary>Lists the elections of a tenant by cluster, with the silence of the elected replica if this node has heard from it.</summary>
    public (string Cluster, Election Election, TimeSpan? Silence)[] List(TenantId tenant, TimeProvider time)
    {
        lock (state.Gate)
        {
            return
            [
                .. Table.Of(tenant).Select(record => FindWatch(record) is { IsHeard: true } watch
                    ? (Text.UTF8.GetString(record.Key), watch.Election, time.GetElapsedTime(watch.Since))
                    : (Cluster: Text.UTF8.GetString(record.Key), Election: ElectionFormat.Decode(record.Value), Silence: (TimeSpan?)null))
                    .OrderBy(entry => entry.Cluster, StringComparer.Ordinal),
            ];
        }
    }

    private ClaimResult Decide(TenantId tenant, byte[] key, Watch? watch, ReplicaClaim claim, ElectionRules rules)
    {
        bool isElected = watch?.Election.Current.Replica == claim.Replica;
        if (watch is not null && !isElected && claim.Kind != ClaimKind.Replace)
        {
            // The other nodes may have heard from the elected replica for one more interval.
            TimeSpan left = TimeSpan.FromMilliseconds(rules.TimeoutMs) + rules.ReportInterval - rules.Time.GetElapsedTime(watch.Since);
            if (left > TimeSpan.Zero)
            {
                return new ClaimResult(watch.Election, watch.IsHeard, left < rules.ReportInterval ? left : rules.ReportInterval);
            }
        }

        long nowMs = rules.Time.GetUtcNow().ToUnixTimeMilliseconds();
        Election election = watch is null ? Election.First(claim, rules, nowMs)
            : isElected ? watch.Election.Extend(claim, rules)
            : claim.Kind == ClaimKind.Replace ? watch.Election.Replace(claim, rules, nowMs)
            : watch.Election.FailOver(claim, rules, nowMs);
        if (election != watch?.Election)
        {
            state.Write(new StateRecord(StateKind.Election, tenant, key, ElectionFormat.Encode(election)));
            _watches.AddOrUpdate(Table.Find(tenant, key)!, watch = new Watch(election, state.Term));
        }

        (watch!.Since, watch.IsHeard) = (rules.Time.GetTimestamp(), true);
        return new ClaimResult(election, IsConfirmed: true, rules.ReportInterval);
    }

    private bool TryMakeRoom(TenantId tenant, ElectionRules rules)
    {
        if (Table.CountOf(tenant) >= rules.MaxClusters)
        {
            state.Write([.. Table.Of(tenant).Where(IsIdle).Select(record => record.AsRemoval())]);
        }

        return Table.CountOf(tenant) < rules.MaxClusters;

        bool IsIdle(StateRecord record) => rules.Time.GetElapsedTime(WatchOf(record, rules.Time).Since) >= MinIdleTime;
    }

    private Watch? FindWatch(StateRecord record) => _watches.TryGetValue(record, out Watch? watch) && watch.PrimaryTerm == state.Term ? watch : null;

    private Watch WatchOf(StateRecord record, TimeProvider time)
    {
        if (FindWatch(record) is not { } watch)
        {
            _watches.AddOrUpdate(record, watch = new Watch(ElectionFormat.Decode(record.Value), state.Term) { Since = time.GetTimestamp() });
        }

        return watch;
    }

    private sealed class Watch(Election election, object? primaryTerm)
    {
        public Election Election => election;

        public object? PrimaryTerm => primaryTerm;

        /// <summary>When the elected replica was last heard; until then, when the watch began.</summary>
        public long Since { get; set; }

        public bool IsHeard { get; set; }
    }
}
