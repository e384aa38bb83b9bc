using Tsdb.Model.Schema;

namespace Tsdb.Ingest.Tests.Testing;

/// <summary>A catalog in memory. Thread-safe.</summary>
internal sealed class FakeCatalog : ISchemaCatalog
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, DatabaseSchema> _schemas = [];

    public long Generation { get; private set; }

    public IReadOnlyCollection<string> Databases => _schemas.Keys;

    public int RegisterCount { get; private set; }

    public bool IsFull { get; set; }

    /// <summary>What <see cref="SaveAsync"/> waits for.</summary>
    public Task Saving { get; set; } = Task.CompletedTask;

    /// <summary>The fields, ordered: <c>db/m.f Float64,Text</c>.</summary>
    public string[] Fields =>
    [
        .. _schemas.SelectMany(schema => schema.Value.Entries.OfType<FieldEntry>()
            .Select(entry => $"{schema.Key}/{entry.Measurement}.{entry.Name} {string.Join(',', entry.Types)}")).Order(StringComparer.Ordinal),
    ];

    public DatabaseSchema Read(string database)
    {
        lock (_gate)
        {
            return _schemas.GetValueOrDefault(database, DatabaseSchema.Empty);
        }
    }

    public bool PredatesPolicies(string database) => Read(database) is { DeclaredPolicies.IsEmpty: true, Measurements.IsEmpty: false };

    public void RegisterPolicy(string database, PolicyEntry policy)
    {
        lock (_gate)
        {
            _schemas[database] = Read(database).Admits(policy) ? Read(database).With(policy) : Read(database);
            Generation += policy == PolicyEntry.Autogen ? 0 : 1;
        }
    }

    public FieldEntry? Register(string database, string measurement, string field, FieldType type, TypePeriod? period = null, bool claimsName = true)
    {
        lock (_gate)
        {
            RegisterCount++;
            FieldEntry? entry = IsFull ? null : Read(database).Describe(measurement, field, type, period is null ? [] : [period.Value]);
            _schemas[database] = entry is null ? Read(database) : Read(database).With(entry);
            return entry;
        }
    }

    public void RegisterTag(string database, TagEntry tag)
    {
        lock (_gate)
        {
            _schemas[database] = Read(database).With(tag);
        }
    }

    public void RegisterDatabaseTag(string database, string measurement, string label)
    {
        lock (_gate)
        {
            _schemas[database] = Read(database).With(Read(database).DatabaseTags.GetValueOrDefault(measurement, new DatabaseTagEntry(measurement, label)));
        }
    }

    public ValueTask ChangeAsync(IReadOnlyList<SchemaChange> changes, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            foreach ((string database, SchemaEntry entry, bool isRemoval) in changes)
            {
                _schemas[database] = isRemoval ? Read(database).Without(entry) : Read(database).With(entry);
            }

            Generation++;
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask SaveAsync(CancellationToken cancellationToken) => new(Saving);
}
