using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage.Schema;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Tenants;

/// <summary>One tenant's schema catalog in this engine.</summary>
/// <param name="stored">The data of all tenants.</param>
/// <param name="appender">The tenant's appender, which is closed when the tenant is deleted.</param>
/// <param name="series">The tenant's series.</param>
/// <param name="typedSeries">Those of its typed namespace.</param>
internal sealed class TenantSchema(StoredData stored, TenantAppender appender, ISeriesSource series, ISeriesSource typedSeries) : SchemaView(appender.Tenant)
{
    /// <inheritdoc/>
    public override string? LossWarning => stored.Schema.LossWarning;

    /// <inheritdoc/>
    public override bool MayLackMarkers => stored.Schema.MayLackMarkers;

    /// <inheritdoc/>
    protected override SchemaState Cached => stored.Schema.State;

    /// <inheritdoc/>
    public override long OldestKeptNs(string database, string policyLabel) => stored.Policies.OldestKeptNs(ReadCached(database), database, policyLabel);

    /// <inheritdoc/>
    public override ValueTask SaveAsync(CancellationToken cancellationToken) => stored.State.SaveAsync(StateKind.Schema, cancellationToken);

    /// <inheritdoc/>
    public override string? SoleWriterOf(string measurement) => stored.Writers.Of(appender.Tenant, measurement);

    /// <inheritdoc/>
    /// <remarks>A claim precedes the registration and a revocation follows it. So of two first writers, one either sees a field or is revoked.</remarks>
    public override FieldEntry? RegisterFor(string? writer, string database, string measurement, string field, TypePeriod period)
    {
        if (writer is not null)
        {
            appender.ThrowIfClosed();
            stored.Writers.ClaimIfNew(appender.Tenant, measurement, writer);
        }

        bool addsForeignSamples = writer is not null && SoleWriterOf(measurement) == writer && HasUnrecordedSamples(measurement, field);
        FieldEntry? entry = Register(database, measurement, field, period.Type, period);
        bool isForeign = SoleWriterOf(measurement) != writer && !ReadCached(database).IsSeparate;
        if (isForeign || addsForeignSamples || entry is null)
        {
            stored.Writers.Revoke(appender.Tenant, measurement);
        }

        return entry;
    }

    /// <inheritdoc/>
    protected override bool HasSeries(string database) => HasSeries(series, database);

    /// <inheritdoc/>
    protected override SchemaState Register(SchemaEdit wanted)
    {
        stored.State.Write(IfOpen(stored.Schema.Registrations(wanted)));
        return Cached;
    }

    /// <inheritdoc/>
    protected override ValueTask ApplyAsync(SchemaEdit[] edits, CancellationToken cancellationToken)
    {
        IEnumerable<StateRecord> records =
            IfOpen(edits.Select(SchemaFile.RecordOf).Concat(ConfirmedDurations.RecordsOf(edits)).Concat(SeparationMarkers.CopiesOf(edits)));
        if (Array.Exists(edits, edit => edit.Change is { IsRemoval: true } or { Entry: PolicyEntry or FieldEntry }))
        {
            return stored.State.CommitAsync(records, cancellationToken); // a deletion or a retention
        }

        stored.State.Write(records);
        return SaveAsync(cancellationToken);
    }

    // Another protocol, a release before 0.3.0 or the writer of a lost catalog may have stored samples that a new field takes over.
    private bool HasUnrecordedSamples(string measurement, string field)
    {
        if (IsRecorded())
        {
            return false;
        }

        LabelMatcher metric = LabelMatcher.OneOf(LabelNames.MetricName, [SchemaNames.MetricName(measurement, field)]);
        LabelMatcher[] shared = SeparateDatabases is { Count: > 0 } separate ? [metric, LabelMatcher.NoneOf(SchemaNames.DatabaseLabel, separate)] : [metric];
        return (HasSeries(series, shared) || HasSeries(typedSeries, shared)) && !IsRecorded(); // a concurrent request may have written the field since

        bool IsRecorded() => ReadCached("").FieldsOf(measurement).ContainsKey(field);
    }

    // Enumerated under the state's lock, so that the deletion of the tenant or the fence of a move covers every change that passes the checks.
    private IEnumerable<StateRecord> IfOpen(IEnumerable<StateRecord> records)
    {
        appender.ThrowIfClosed();
        stored.Direct.ThrowIfClosed();
        foreach (StateRecord record in records)
        {
            yield return record;
        }
    }
}
