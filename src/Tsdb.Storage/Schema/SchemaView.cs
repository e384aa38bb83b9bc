using Tsdb.Model.Placement;
using Tsdb.Model.Schema;

namespace Tsdb.Storage.Schema;

/// <summary>One tenant's view of the schema catalogs. A subclass supplies their states, from this engine or from a cluster. Thread-safe.</summary>
internal abstract class SchemaView(TenantId tenant) : ISchemaCatalog
{
    /// <inheritdoc/>
    public abstract string? LossWarning { get; }

    /// <inheritdoc/>
    public long Generation => Cached.Of(tenant).Generation;

    /// <inheritdoc/>
    public IReadOnlyCollection<string> Databases => [.. ReadLatest().Of(tenant).Databases.Keys];

    /// <summary>The state that writers use.</summary>
    protected abstract SchemaState Cached { get; }

    /// <inheritdoc/>
    public DatabaseSchema Read(string database) => ReadLatest().Of(tenant).Read(database);

    /// <inheritdoc/>
    public virtual ValueTask<long> BeginWriteAsync(CancellationToken cancellationToken) => new(Generation);

    /// <inheritdoc/>
    public DatabaseSchema ReadCached(string database) => Cached.Of(tenant).Read(database);

    /// <inheritdoc/>
    public string PolicyLabel(string database, string? policy) => ReadCached(database).PolicyLabel(policy);

    /// <inheritdoc/>
    public abstract long OldestKeptNs(string database, string policyLabel);

    /// <inheritdoc/>
    public FieldEntry? Register(string database, string measurement, string field, FieldType type) =>
        ReadCached(database).FieldsOf(measurement).GetValueOrDefault(field) is { } known && known.Types.Contains(type)
            ? known
            : Register(new SchemaEdit(tenant, new SchemaChange(database, new FieldEntry(measurement, field, [type], OwnsMetricName: true))))
                .Of(tenant).Read(database).FieldsOf(measurement).GetValueOrDefault(field);

    /// <inheritdoc/>
    public void RegisterDatabaseTag(string database, string measurement, string label)
    {
        if (!ReadCached(database).DatabaseTags.ContainsKey(measurement))
        {
            Register(new SchemaEdit(tenant, new SchemaChange(database, new DatabaseTagEntry(measurement, label))));
        }
    }

    /// <inheritdoc/>
    public ValueTask ChangeAsync(IReadOnlyList<SchemaChange> changes, CancellationToken cancellationToken) =>
        ApplyAsync([.. changes.Select(change => new SchemaEdit(tenant, change))], cancellationToken);

    /// <inheritdoc/>
    public abstract ValueTask SaveAsync(CancellationToken cancellationToken);

    /// <inheritdoc/>
    public virtual ValueTask SaveAsync(long generation, CancellationToken cancellationToken) => SaveAsync(cancellationToken);

    /// <summary>Returns a state with every acknowledged change.</summary>
    protected virtual SchemaState ReadLatest() => Cached;

    /// <summary>Applies <see cref="FieldRegistrar.Register"/> to <see cref="Cached"/>, and returns the result.</summary>
    protected abstract SchemaState Register(SchemaEdit wanted);

    /// <inheritdoc cref="ChangeAsync"/>
    protected abstract ValueTask ApplyAsync(SchemaEdit[] edits, CancellationToken cancellationToken);
}
