using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage.Schema;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Tenants;

/// <summary>One tenant's schema catalog in this engine.</summary>
/// <param name="stored">The data of all tenants.</param>
/// <param name="appender">The tenant's appender, which is closed when the tenant is deleted.</param>
/// <param name="series">The tenant's series.</param>
internal sealed class TenantSchema(StoredData stored, TenantAppender appender, ISeriesSource series) : SchemaView(appender.Tenant, series)
{
    /// <inheritdoc/>
    public override string? LossWarning => stored.Schema.LossWarning;

    /// <inheritdoc/>
    public override bool MayLackMarkers => stored.Schema.MayLackMarkers;

    /// <inheritdoc/>
    protected override SchemaState Cached => stored.Schema.State;

    /// <inheritdoc/>
    public override Func<string, DatabaseSchema> Freeze() => Cached.Of(appender.Tenant).Read;

    /// <inheritdoc/>
    public override long OldestKeptNs(string database, string policyLabel) => stored.Policies.OldestKeptNs(ReadCached(database), database, policyLabel);

    /// <inheritdoc/>
    public override ValueTask SaveAsync(CancellationToken cancellationToken) => stored.State.SaveAsync(StateKind.Schema, cancellationToken);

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
