using Tsdb.Model.Placement;
using Tsdb.Model.Schema;

namespace Tsdb.Storage.Tenants;

/// <summary>One tenant's view of the schema catalogs.</summary>
internal sealed class TenantSchema(StoredData stored, TenantId tenant) : ISchemaCatalog
{
    /// <inheritdoc/>
    public long Generation => stored.Schema.Of(tenant).Generation;

    /// <inheritdoc/>
    public IReadOnlyCollection<string> Databases => [.. stored.Schema.Of(tenant).Databases.Keys];

    /// <inheritdoc/>
    public DatabaseSchema Read(string database) => stored.Schema.Of(tenant).Read(database);

    /// <inheritdoc/>
    public string PolicyLabel(string database, string? policy) => Read(database).PolicyLabel(policy);

    /// <inheritdoc/>
    public FieldEntry? Register(string database, string measurement, string field, FieldType type) =>
        stored.Schema.Register(tenant, database, measurement, field, type);

    /// <inheritdoc/>
    public void RegisterDatabaseTag(string database, string measurement, string label) =>
        stored.Schema.RegisterDatabaseTag(tenant, database, measurement, label);

    /// <inheritdoc/>
    public ValueTask ChangeAsync(IReadOnlyList<SchemaChange> changes, CancellationToken cancellationToken)
    {
        stored.Schema.Apply(tenant, changes);
        return SaveAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => stored.Schema.SaveAsync(cancellationToken);
}
