namespace Tsdb.Model.Schema;

/// <summary>One tenant's measurements, field types, retention policies and continuous queries. Safe for concurrent use.</summary>
/// <remarks>A database is named by the value of its series' <see cref="SchemaNames.DatabaseLabel"/>, which is empty for series without it.</remarks>
internal interface ISchemaCatalog
{
    /// <summary>Changes when a field is removed or a policy changes, which invalidates what writers have cached.</summary>
    long Generation { get; }

    /// <summary>The databases that have entries, unordered.</summary>
    IReadOnlyCollection<string> Databases { get; }

    /// <summary>Returns a database's schema, including every acknowledged change; <see cref="DatabaseSchema.Empty"/> if it has none.</summary>
    DatabaseSchema Read(string database);

    /// <summary>Like <see cref="DatabaseSchema.PolicyLabel"/>, but cheap enough to call for every write request.</summary>
    string PolicyLabel(string database, string? policy);

    /// <summary>Records that a field is written with a type. The entry is visible immediately and durable after <see cref="SaveAsync"/>.</summary>
    /// <returns>The field's entry; null if the catalog is full.</returns>
    FieldEntry? Register(string database, string measurement, string field, FieldType type);

    /// <summary>Records the label that holds a measurement's tag <c>db</c>, unless one is recorded. Durable after <see cref="SaveAsync"/>.</summary>
    void RegisterDatabaseTag(string database, string measurement, string label);

    /// <summary>Applies changes in order, and completes when they are durable.</summary>
    ValueTask ChangeAsync(IReadOnlyList<SchemaChange> changes, CancellationToken cancellationToken);

    /// <summary>Completes when all earlier changes are durable; immediately if there are none.</summary>
    /// <exception cref="Errors.UnavailableException">The disk write failed. The changes stay visible, and the next call retries.</exception>
    ValueTask SaveAsync(CancellationToken cancellationToken);
}
