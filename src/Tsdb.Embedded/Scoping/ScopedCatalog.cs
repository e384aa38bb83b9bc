using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Embedded.Scoping;

/// <summary>The part of a catalog that describes the series of a scope. Writes may add fields and tags, and nothing else changes it. Thread-safe.</summary>
/// <remarks>
/// The catalog does not know which site has written a field. So <see cref="Read"/> asks the index which metrics the scope has, and omits the other fields.
/// It does the same for retention policies other than the default and the base one, which a site's first write declares. It omits all recorded tags, which
/// readers also find in the index.
/// </remarks>
/// <param name="whole">The tenant's catalog.</param>
/// <param name="scope">The scope.</param>
/// <param name="sources">The float and the typed series within the scope.</param>
/// <param name="names">The databases within the scope.</param>
/// <param name="hasSharedSeries">True in a directory whose databases share their series, and so the schema without a name.</param>
internal sealed class ScopedCatalog(ISchemaCatalog whole, DataScope scope, ISeriesSource[] sources, ScopedDatabases names, bool hasSharedSeries)
    : ISchemaCatalog
{
    // The fields that share their metric name with another, such as x_kw of meter and kw of meter_x.
    private static readonly ConditionalWeakTable<DatabaseSchema, HashSet<FieldEntry>> Colliding = [];

    // The last result for each database. Readers keep what they derive from a schema for as long as they get the same instance.
    private readonly ConcurrentDictionary<string, (DatabaseSchema Whole, HashSet<Label>? Held, DatabaseSchema Visible)> _last = [];

    public long Generation => whole.Generation;

    public string? LossWarning => whole.LossWarning;

    public bool MayLackMarkers => whole.MayLackMarkers;

    public IReadOnlyCollection<string> Databases => [.. names.Visible(whole.Databases)];

    public IReadOnlyCollection<string> SeparateDatabases => [.. whole.SeparateDatabases.Where(scope.IncludesDatabase)];

    /// <summary>Lists the values of a label over all time. What is unreadable is left to the statement, which reports it for its own range.</summary>
    public static IReadOnlyList<string> List(ISeriesSource source, string label, LabelMatcher[] matchers) =>
        source.LabelValues(label, new SeriesSelection(matchers, TimeRange.All) { Notes = new ReadingNotes() }, CancellationToken.None);

    public DatabaseSchema Read(string database)
    {
        DatabaseSchema schema = scope.IncludesDatabase(database) ? whole.Read(database) : DatabaseSchema.Empty;
        if (ReferenceEquals(schema, DatabaseSchema.Empty))
        {
            return schema;
        }

        HashSet<Label>? held = scope.Labels.IsEmpty ? null : HeldIn(database, schema);
        bool isKnown = _last.TryGetValue(database, out var last) && ReferenceEquals(last.Whole, schema) && held?.SetEquals(last.Held!) != false;
        return isKnown ? last.Visible : (_last[database] = (schema, held, VisiblePart(schema, held))).Visible;
    }

    public DatabaseSchema ReadForImport(string database)
    {
        scope.RequireDatabase(database);
        return whole.Read(database);
    }

    public ValueTask<long> BeginWriteAsync(CancellationToken cancellationToken) => whole.BeginWriteAsync(cancellationToken);

    public DatabaseSchema ReadCached(string database) => scope.IncludesDatabase(database) ? whole.ReadCached(database) : DatabaseSchema.Empty;

    public bool PredatesPolicies(string database) => scope.IncludesDatabase(database) && whole.PredatesPolicies(database);

    public long OldestKeptNs(string database, string policyLabel) =>
        scope.IncludesDatabase(database) ? whole.OldestKeptNs(database, policyLabel) : long.MinValue;

    public FieldEntry? Register(string database, string measurement, string field, FieldType type, TypePeriod? period = null, bool claimsName = true)
    {
        // In SQL a field hides the tag of its name. The rows of one site could then pass for those of another.
        if (scope.Labels[field].Length > 0)
        {
            throw scope.Refusal($"write a field named {field}");
        }

        return WritableIn(database).Register(database, measurement, field, type, period, claimsName);
    }

    public void RegisterPolicy(string database, PolicyEntry policy) => WritableIn(database).RegisterPolicy(database, policy);

    public void RegisterDatabaseTag(string database, string measurement, string label) =>
        WritableIn(database).RegisterDatabaseTag(database, measurement, label);

    public void RegisterTag(string database, TagEntry tag) => WritableIn(database).RegisterTag(database, tag);

    public ValueTask ChangeAsync(IReadOnlyList<SchemaChange> changes, CancellationToken cancellationToken) => throw scope.Refusal("change the schema");

    public ValueTask SaveAsync(CancellationToken cancellationToken) => whole.SaveAsync(cancellationToken);

    public ValueTask SaveAsync(long generation, CancellationToken cancellationToken) => whole.SaveAsync(generation, cancellationToken);

    private static bool MayBeOfAnotherSite(PolicyEntry policy) => policy is { IsDefault: false, IsBase: false };

    private static HashSet<FieldEntry> CollidingIn(DatabaseSchema schema) => Colliding.GetOrAdd(schema, static own =>
        [.. own.Entries.OfType<FieldEntry>().GroupBy(field => field.MetricName).Where(same => same.Count() > 1).SelectMany(same => same)]);

    private static Label MarkOf(FieldEntry field) => new(SchemaNames.FieldLabel, $"{field.MetricName}\n{field.Name}");

    // What is held is null if the scope has all series of the database.
    private static DatabaseSchema VisiblePart(DatabaseSchema schema, HashSet<Label>? held)
    {
        return schema.Entries.Where(IsVisible).Aggregate(DatabaseSchema.Empty, (part, entry) => part.With(entry));

        bool IsVisible(SchemaEntry entry) => entry switch
        {
            FieldEntry field => held is null
                || held.Contains(CollidingIn(schema).Contains(field) ? MarkOf(field) : new(LabelNames.MetricName, field.MetricName)),
            TagEntry tag => held is null || tag == TagEntry.AllRecorded,
            PolicyEntry policy => held is null || !MayBeOfAnotherSite(policy) || held.Contains(new Label(SchemaNames.PolicyLabel, policy.Label)),
            _ => entry is DatabaseTagEntry,
        };
    }

    // Returns the metric names and policy labels of the scope's series, and the marks of its colliding fields.
    private HashSet<Label> HeldIn(string database, DatabaseSchema schema)
    {
        LabelMatcher[] matchers = hasSharedSeries && database.Length == 0 ? [] : [LabelMatcher.OneOf(SchemaNames.DatabaseLabel, [database])];
        string[] labels = schema.Policies.Any(MayBeOfAnotherSite) ? [LabelNames.MetricName, SchemaNames.PolicyLabel] : [LabelNames.MetricName];
        HashSet<Label> held = [.. from label in labels from source in sources from value in List(source, label, matchers) select new Label(label, value)];
        held.UnionWith([.. CollidingIn(schema).Where(field => held.Contains(new Label(LabelNames.MetricName, field.MetricName)) && Has(field)).Select(MarkOf)]);
        return held;

        bool Has(FieldEntry field)
        {
            LabelMatcher[] own =
            [
                .. matchers,
                LabelMatcher.OneOf(LabelNames.MetricName, [field.MetricName]),
                LabelMatcher.OneOf(SchemaNames.FieldLabel, field.OwnsMetricName ? ["", field.Name] : [field.Name]),
            ];
            return Array.Exists(sources, source => List(source, LabelNames.MetricName, own).Count > 0);
        }
    }

    private ISchemaCatalog WritableIn(string database)
    {
        scope.RequireDatabase(database);
        return whole;
    }
}
