using System.Collections.Immutable;
using Tsdb.Model.Placement;

namespace Tsdb.Storage.Schema;

/// <summary>The schema catalogs of all tenants at one time. Immutable; a change without effect returns the same instance.</summary>
internal sealed class SchemaState
{
    private SchemaState(ImmutableDictionary<TenantId, SchemaTable> tables) => Tables = tables;

    public static SchemaState Empty { get; } = new([]);

    public ImmutableDictionary<TenantId, SchemaTable> Tables { get; }

    /// <summary>The edits that build this state from an empty one.</summary>
    public IEnumerable<SchemaEdit> Content => Empty.EditsTo(this);

    public SchemaTable Of(TenantId tenant) => Tables.GetValueOrDefault(tenant, SchemaTable.Empty);

    public SchemaState With(SchemaEdit edit) => With(edit.Tenant, Of(edit.Tenant).With(edit.Change));

    public SchemaState With(IEnumerable<SchemaEdit> edits) => edits.Aggregate(this, (state, edit) => state.With(edit));

    /// <inheritdoc cref="SchemaTable.ReplacedBy"/>
    public SchemaState ReplacedBy(SchemaState other) =>
        TenantsOfEither(other).Aggregate(this, (state, tenant) => state.With(tenant, Of(tenant).ReplacedBy(other.Of(tenant))));

    /// <inheritdoc cref="SchemaTable.ChangesTo"/>
    public IEnumerable<SchemaEdit> EditsTo(SchemaState other) =>
        TenantsOfEither(other).SelectMany(tenant => Of(tenant).ChangesTo(other.Of(tenant)), (tenant, change) => new SchemaEdit(tenant, change));

    private IEnumerable<TenantId> TenantsOfEither(SchemaState other) =>
        other == this ? [] : Tables.Keys.Union(other.Tables.Keys).OrderBy(tenant => tenant.Value);

    private SchemaState With(TenantId tenant, SchemaTable table) => ReferenceEquals(table, Of(tenant)) ? this : new(Tables.SetItem(tenant, table));
}
