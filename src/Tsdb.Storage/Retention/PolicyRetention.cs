using Microsoft.Extensions.Logging;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Changes;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Schema;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Retention;

/// <summary>Expires samples and rollups by the durations of InfluxQL's retention policies, as rules that change at runtime. Safe for concurrent use.</summary>
/// <remarks>A policy can only shorten the retention that the settings give its series.</remarks>
/// <param name="enforcement">Which durations apply. The first of the others is logged.</param>
/// <param name="history">Decides when the expired data is removed.</param>
/// <param name="changes">Records each change of a duration.</param>
/// <param name="log">The server log.</param>
internal sealed class PolicyRetention(PolicyEnforcement enforcement, RetentionHistory history, ChangeJournal changes, ILogger log) : IMaskOrigin
{
    private readonly Lock _gate = new(); // guards changes
    private volatile HashSet<Limit> _limits = [];
    private volatile SampleMasks _masks = new([]);
    private HashSet<Limit> _local = [];
    private bool _hasWarned;

    /// <summary>False if the settings turn all durations off.</summary>
    public bool MayEnforce => enforcement != PolicyEnforcement.None;

    /// <summary>True if the series without a database label are the default database, and so expire by its policies.</summary>
    public bool IsUnified { private get; init; }

    /// <summary>Returns the policies that have a duration.</summary>
    public static IEnumerable<Limit> FiniteIn(SchemaState state) =>
        from table in state.Tables
        from database in table.Value.Databases
        from policy in database.Value.DeclaredPolicies.Values
        where policy.DurationNs > 0
        select new Limit(table.Key, database.Key, policy);

    /// <summary>Adopts the policies of this engine's catalog, or of a sharded cluster's.</summary>
    public void Set(SchemaState state, bool isLocal)
    {
        lock (_gate)
        {
            Limit[] finite = [.. FiniteIn(state)];
            if (!_hasWarned && Array.Find(finite, limit => !Applies(limit)) is { } ignored)
            {
                _hasWarned = true;
                string reason = !MayEnforce ? "EnforceRetentionPolicies is off"
                    : !ignored.Policy.IsEnforcedBy(enforcement) ? "an earlier release stored it. To confirm it, set EnforceRetentionPolicies to true"
                    : ignored.Database.Length == 0 ? "its series have no label db to tell them from the others"
                    : "its series hold data of unknown policy, which ALTER RETENTION POLICY ... ADOPT assigns";
                StorageLog.PolicyNotEnforced(log, ignored.Policy.Name, ignored.Database, reason);
            }

            // In a sharded cluster the local catalog may lack the policies, so its other changes must not lift them.
            HashSet<Limit> limits = [.. finite.Where(Applies)];
            if (!isLocal || !_local.SetEquals(limits))
            {
                _local = isLocal ? limits : _local;
                Enforce(limits);
            }
        }
    }

    /// <summary>The shortest duration among a tenant's policies; null if none expires.</summary>
    public TimeSpan? ShortestOf(TenantId tenant) =>
        _limits.Count == 0 ? null : _limits.Where(limit => limit.Tenant == tenant).Min(limit => (TimeSpan?)limit.Duration);

    /// <summary>The oldest timestamp that one policy of a database keeps now.</summary>
    public long OldestKeptNs(DatabaseSchema schema, string database, string label) =>
        schema.Policies.FirstOrDefault(policy => policy.Label == label) is { DurationNs: > 0 } found && Applies(database, found)
            ? OldestKeptNs(found)
            : long.MinValue;

    /// <summary>The oldest timestamp that each policy keeps now.</summary>
    public IEnumerable<long> OldestKeptByPolicy() => _limits.Select(limit => OldestKeptNs(limit.Policy));

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(Block block) => _limits.Count == 0 ? null : _masks.Of(block);

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => _limits.Count == 0 ? null : _masks.Of(series, held);

    private void Enforce(HashSet<Limit> limits)
    {
        if (_limits.SetEquals(limits))
        {
            return;
        }

        ILookup<PolicyScope, TimeSpan?> durations = limits.ToLookup(limit => limit.Scope, limit => (TimeSpan?)limit.Duration);
        foreach (PolicyScope scope in _limits.Concat(limits).Select(limit => limit.Scope).Distinct())
        {
            history.Set(scope, new RetentionLimit(durations[scope].Max()));
        }

        _limits = limits;
        RetentionPolicy[] policies = RetentionPolicy.Of(limits.Select(limit => (limit.Scope, limit.Duration)), history.Clock);
        _masks = new SampleMasks([.. policies.Select(policy => new RetentionOrigin(policy))]);
        changes.Record(TimeRange.All);
    }

    // Where databases share their series, a rule without either label would also expire those of the others.
    private bool Applies(string database, PolicyEntry policy) =>
        policy.IsEnforcedBy(enforcement) && policy.Data != BaseData.Unassigned && (IsUnified || database.Length > 0 || !policy.IsBase);

    private bool Applies(Limit limit) => Applies(limit.Database, limit.Policy);

    private long OldestKeptNs(PolicyEntry policy) => Timestamps.AddSaturating(Timestamps.FromDateTimeOffset(history.Clock.GetUtcNow()), -policy.DurationNs);

    internal sealed record Limit(TenantId Tenant, string Database, PolicyEntry Policy)
    {
        public PolicyScope Scope => new(Tenant, Database, Policy.Label);

        public TimeSpan Duration => TimeSpan.FromTicks(Policy.DurationNs / TimeSpan.NanosecondsPerTick);
    }
}
