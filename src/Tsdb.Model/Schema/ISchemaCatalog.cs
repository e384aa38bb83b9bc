namespace Tsdb.Model.Schema;

/// <summary>One tenant's fields, tags, retention policies, continuous queries and dashboards. Safe for concurrent use.</summary>
/// <remarks>A database is named by the value of its series' <see cref="SchemaNames.DatabaseLabel"/>, which is empty for series without it.</remarks>
internal interface ISchemaCatalog
{
    /// <summary>Changes when a field is removed or changes its type, or a policy changes, which invalidates what writers have cached.</summary>
    long Generation { get; }

    /// <summary>Says why entries may be missing: this is an old copy, or corruption has not been acknowledged yet. Otherwise null.</summary>
    string? LossWarning => null;

    /// <summary>True if entries are or were lost, so that a database that release 0.5.0 separated may no longer be marked.</summary>
    bool MayLackMarkers => false;

    /// <summary>The databases that have entries, unordered.</summary>
    IReadOnlyCollection<string> Databases { get; }

    /// <summary>Those for which <see cref="DatabaseSchema.IsSeparate"/> holds, unordered. Never blocks.</summary>
    IReadOnlyCollection<string> SeparateDatabases => [];

    /// <summary>Those for which <see cref="DatabaseSchema.LacksTags"/> holds, unordered. Never blocks.</summary>
    IReadOnlyCollection<string> DatabasesLackingTags => [];

    /// <summary>Returns a database's schema, including every acknowledged change; <see cref="DatabaseSchema.Empty"/> if it has none.</summary>
    /// <remarks>With shard groups this and <see cref="Databases"/> block for a call to another node.</remarks>
    DatabaseSchema Read(string database);

    /// <summary>Returns a <see cref="Read"/> that no later change affects; null if that would cost more than a read.</summary>
    Func<string, DatabaseSchema>? Freeze() => null;

    /// <summary>Like <see cref="Read"/>, but with what a scope hides from readers. An import must give a column the role that it has for all writers.</summary>
    DatabaseSchema ReadForImport(string database) => Read(database);

    /// <summary>
    /// Starts a write request. Afterwards <see cref="Generation"/> and <see cref="ReadCached"/> reflect every acknowledged removal and change of a policy.
    /// </summary>
    /// <returns>The generation, for <see cref="SaveAsync(long, CancellationToken)"/>.</returns>
    ValueTask<long> BeginWriteAsync(CancellationToken cancellationToken) => new(Generation);

    /// <summary>Like <see cref="Read"/>, for writers: it never blocks, and may lack the newest fields of other shard groups' nodes.</summary>
    DatabaseSchema ReadCached(string database) => Read(database);

    /// <summary>Returns true if a database has data but declares no policy. Its first line would have declared one, so an earlier release wrote it.</summary>
    /// <remarks>Reads the index, and may block, only while the database has no entries.</remarks>
    bool PredatesPolicies(string database);

    /// <summary>Returns the oldest timestamp that the duration of a policy keeps now, if it is enforced.</summary>
    long OldestKeptNs(string database, string policyLabel) => long.MinValue;

    /// <summary>Records that a field is written with a type. It is durable after <see cref="SaveAsync(CancellationToken)"/>.</summary>
    /// <remarks>A new field gets its metric name if that is free, and if it claims it.</remarks>
    /// <returns>The field's entry; null if the catalog is full.</returns>
    FieldEntry? Register(string database, string measurement, string field, FieldType type, TypePeriod? period = null, bool claimsName = true);

    /// <summary>Adds a policy if the database <see cref="DatabaseSchema.Admits"/> it. Like <see cref="Register"/>.</summary>
    void RegisterPolicy(string database, PolicyEntry policy);

    /// <summary>Records the label that holds a measurement's tag <c>db</c>, unless one is recorded. Like <see cref="Register"/>.</summary>
    void RegisterDatabaseTag(string database, string measurement, string label);

    /// <summary>Records a tag of a measurement that has fields, unless the catalog is full. Like <see cref="Register"/>.</summary>
    void RegisterTag(string database, TagEntry tag);

    /// <summary>Applies changes in order, and completes when they are durable.</summary>
    ValueTask ChangeAsync(IReadOnlyList<SchemaChange> changes, CancellationToken cancellationToken);

    /// <summary>Completes when all earlier changes are durable; immediately if there are none.</summary>
    /// <exception cref="Errors.UnavailableException">The disk write failed. The changes stay visible, and the next call retries.</exception>
    ValueTask SaveAsync(CancellationToken cancellationToken);

    /// <summary>Like the other overload, for a request that began at a generation. Its samples must not be routed before this completes.</summary>
    /// <exception cref="Errors.UnavailableException">Also if a field that another node registered first took a metric name; a retry succeeds.</exception>
    ValueTask SaveAsync(long generation, CancellationToken cancellationToken) => SaveAsync(cancellationToken);
}
