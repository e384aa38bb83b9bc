using Tsdb.Model.Reading;
using Tsdb.Storage.Schema;

namespace Tsdb.Storage.Tenants;

/// <summary>One tenant's schema catalog in this engine.</summary>
/// <param name="stored">The data of all tenants.</param>
/// <param name="writer">The tenant's appender, which is closed when the tenant is deleted.</param>
/// <param name="series">The tenant's series.</param>
/// <param name="commit">Runs a change that no write of samples follows.</param>
internal sealed class TenantSchema(StoredData stored, TenantAppender writer, ISeriesSource series, CommitChange commit) : SchemaView(writer.Tenant)
{
    /// <inheritdoc/>
    public override string? LossWarning => stored.Schema.LossWarning;

    /// <inheritdoc/>
    protected override SchemaState Cached => stored.Schema.State;

    /// <inheritdoc/>
    public override long OldestKeptNs(string database, string policyLabel) => stored.Policies.OldestKeptNs(ReadCached(database), database, policyLabel);

    /// <inheritdoc/>
    public override ValueTask SaveAsync(CancellationToken cancellationToken) => stored.Schema.SaveAsync(cancellationToken);

    /// <inheritdoc/>
    protected override bool HasSeries(string database) => HasSeries(series, database);

    /// <inheritdoc/>
    /// <remarks>Replicas get the entry before the samples that follow it.</remarks>
    protected override SchemaState Register(SchemaEdit wanted)
    {
        writer.ThrowIfClosed();
        stored.Direct.ThrowIfClosed();
        stored.Appender.BeginWrite();
        try
        {
            return stored.Schema.Register([wanted]);
        }
        finally
        {
            stored.Appender.EndWrite();
        }
    }

    /// <inheritdoc/>
    protected override ValueTask ApplyAsync(SchemaEdit[] edits, CancellationToken cancellationToken)
    {
        writer.ThrowIfClosed();
        return commit(() => stored.Schema.Update(state => state.With(edits)), cancellationToken);
    }
}
