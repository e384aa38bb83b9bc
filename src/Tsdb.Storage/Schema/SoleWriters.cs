using System.Collections.Immutable;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.State;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Schema;

/// <summary>Records which measurements of the shared series only one database has written, so that it may delete them. Thread-safe.</summary>
/// <remarks>
/// The database that writes a new measurement claims it, and any other writer revokes the claim. So a missing or lost record never allows a deletion.
/// Specification: docs/formats/state-records.md#sole-writers.
/// </remarks>
internal sealed class SoleWriters
{
    private const byte Version = 1;

    private readonly StateLog _state;
    private readonly SchemaStore _schema;
    private readonly byte[]? _prefix; // of the values that are valid in this run
    private volatile ImmutableDictionary<(TenantId Tenant, string Measurement), string> _claims = [];

    /// <summary>Loads the claims, and discards the obsolete ones. Call at the end of recovery.</summary>
    /// <param name="state">Holds the claims.</param>
    /// <param name="schema">The catalogs.</param>
    /// <param name="continuity">Identifies the runs in which every writer was recorded; null if the writers of this run are not.</param>
    public SoleWriters(StateLog state, SchemaStore schema, string? continuity)
    {
        (_state, _schema) = (state, schema);
        if (continuity is null)
        {
            return;
        }

        _prefix = [Version, .. Text.UTF8.GetBytes(continuity)];
        state.Apply(
            from claim in state.List(StateKind.SoleWriter)
            where !claim.Value.AsSpan().StartsWith(_prefix) || IsNew(claim.Tenant, Text.UTF8.GetString(claim.Key))
            select claim.AsRemoval());
        state.Observe(StateKind.SoleWriter, records => _claims = records.Aggregate(_claims, With));
    }

    /// <summary>Returns the only database that has written a measurement; null if there are several, or if that is unknown.</summary>
    public string? Of(TenantId tenant, string measurement) => _claims.IsEmpty ? null : _claims.GetValueOrDefault((tenant, measurement));

    /// <summary>Claims a measurement if it has no fields yet. Call before its field is registered.</summary>
    public void ClaimIfNew(TenantId tenant, string measurement, string database)
    {
        if (_prefix is null)
        {
            return;
        }

        lock (_state.Gate)
        {
            if (IsNew(tenant, measurement))
            {
                _state.Write(RecordOf(tenant, measurement, [.. _prefix, .. Text.UTF8.GetBytes(database)]));
            }
        }
    }

    /// <summary>Revokes the claim on a measurement, if there is one.</summary>
    /// <remarks>Blocks until that is on disk: the writer's samples may go to another shard's WAL, and must not outlive it in a crash.</remarks>
    public void Revoke(TenantId tenant, string measurement)
    {
        if (Of(tenant, measurement) is not null)
        {
            _state.Write(RecordOf(tenant, measurement, value: null));
            _state.SyncAsync(CancellationToken.None).GetAwaiter().GetResult();
        }
    }

    /// <summary>Revokes the claims on the measurements that would read a series of another protocol as one of their fields.</summary>
    public void RevokeFor(TenantId tenant, ReadOnlySpan<byte> canonicalLabels)
    {
        if (_claims.IsEmpty)
        {
            return;
        }

        var series = LabelSet.FromTrusted(canonicalLabels);
        SchemaTable catalog = _schema.State.Of(tenant);
        if (catalog.Read(series[SchemaNames.DatabaseLabel]).IsSeparate)
        {
            return;
        }

        foreach (string measurement in catalog.Read("").MeasurementsWith(series.MetricName))
        {
            Revoke(tenant, measurement);
        }
    }

    private static StateRecord RecordOf(TenantId tenant, string measurement, byte[]? value) =>
        new(StateKind.SoleWriter, tenant, Text.UTF8.GetBytes(measurement), value);

    private bool IsNew(TenantId tenant, string measurement) => !_schema.State.Of(tenant).Read("").Measurements.ContainsKey(measurement);

    private ImmutableDictionary<(TenantId, string), string> With(ImmutableDictionary<(TenantId, string), string> claims, StateRecord record)
    {
        (TenantId, string) key = (record.Tenant, Text.UTF8.GetString(record.Key));
        return record.Value is { } value && value.AsSpan().StartsWith(_prefix)
            ? claims.SetItem(key, Text.UTF8.GetString(value.AsSpan(_prefix!.Length)))
            : claims.Remove(key);
    }
}
