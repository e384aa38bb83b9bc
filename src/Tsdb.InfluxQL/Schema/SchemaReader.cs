using System.Collections.Immutable;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.InfluxQL.Schema;

/// <summary>Finds databases, measurements and tags, from the catalog and the index.</summary>
/// <remarks>A metric that no field owns is a measurement with the field <c>value</c>.</remarks>
internal sealed class SchemaReader(StatementContext context)
{
    private static readonly LabelMatcher WithoutFieldLabel = new(MatchType.Equal, SchemaNames.FieldLabel, "");

    /// <inheritdoc cref="SeriesSelection.IncludesRetained"/>
    public bool IncludesRetained { private get; init; }

    private IInfluxStore Store => context.Store;

    /// <summary>Returns the database of a statement, or else that of the request.</summary>
    public string DatabaseName(string? named) => named ?? context.Database
        ?? (Store.DatabasesAreLabels
            ? throw new StatementException($"database name required: series that were written without one are in the database {SchemaNames.DefaultDatabase}")
            : SchemaNames.DefaultDatabase);

    /// <summary>The listed databases, sorted.</summary>
    public IEnumerable<string> Databases() => Store.Databases.Append(SchemaNames.DefaultDatabase).Distinct().Order(Utf8Order.Instance);

    /// <summary>Returns the scopes of a database over all policies, whether it exists or not. The last one holds its policies and continuous queries.</summary>
    public Scope[] ScopesOf(string database)
    {
        string?[] labels = !Store.DatabasesAreLabels ? [null] : database == SchemaNames.DefaultDatabase ? ["", database] : [database];
        return [.. labels.Select(label => new Scope(label, Policy: null, Store.Schema.Read(label ?? "")))];
    }

    /// <summary>Like <see cref="ScopesOf"/>, but fails if the database is not listed and has no series.</summary>
    public Scope[] ExistingScopes(string database)
    {
        Scope[] scopes = ScopesOf(database);
        bool isUnknown = scopes is [{ Database: not null, Schema.Measurements.IsEmpty: true } scope]
            && !Store.Databases.Contains(database) && MetricNames(scope, []).Count == 0;
        return isUnknown ? throw new StatementException($"database not found: {database}") : scopes;
    }

    /// <summary>Returns the scopes of a database in one policy: the named one if it is declared, or else the default one.</summary>
    public Scope[] InPolicy(string database, string? policy) =>
        [.. ExistingScopes(database).Select(scope => scope with { Policy = scope.Schema.PolicyLabel(policy) })];

    /// <summary>Returns the measurements that a source names.</summary>
    /// <param name="scope">Where to look.</param>
    /// <param name="source">The source.</param>
    /// <param name="fields">The fields to look for among the metrics outside of the catalog.</param>
    public IEnumerable<Measurement> Find(Scope scope, MeasurementSource source, IEnumerable<string> fields)
    {
        if (source.Name is not { } name)
        {
            return Listed(scope, TimeRange.All, source.Pattern!.IsMatch);
        }

        ImmutableSortedDictionary<string, FieldEntry> known = scope.Schema.FieldsOf(name);
        FieldEntry[] candidates =
            [.. fields.Except(known.Keys).Select(field => Unowned(name, field)).Where(field => !scope.Schema.Owners.ContainsKey(field.MetricName))];
        if (candidates.Length > 0)
        {
            IReadOnlyList<string> found =
                MetricNames(scope, [Measurement.OneOf(LabelNames.MetricName, [.. candidates.Select(field => field.MetricName)]), WithoutFieldLabel]);
            known = known.AddRange(candidates.Where(field => found.Contains(field.MetricName)).Select(field => KeyValuePair.Create(field.Name, field)));
        }

        return known.IsEmpty ? [] : [new Measurement(name, scope, known)];
    }

    /// <summary>Returns the measurements that have a series in a range.</summary>
    public IEnumerable<Measurement> Listed(Scope scope, TimeRange range, Func<string, bool> isWanted)
    {
        HashSet<string> metrics = [.. MetricNames(scope, [WithoutFieldLabel], range)];
        HashSet<string> unowned = [.. metrics.Where(name => !scope.Schema.Owners.ContainsKey(name))];
        foreach (string name in scope.Schema.Measurements.Keys.Union(unowned).Where(isWanted))
        {
            ImmutableSortedDictionary<string, FieldEntry> fields = scope.Schema.FieldsOf(name);
            bool addsValue = unowned.Contains(name) && !fields.ContainsKey(SchemaNames.ValueField);
            var measurement = new Measurement(name, scope, addsValue ? fields.Add(SchemaNames.ValueField, Unowned(name, SchemaNames.ValueField)) : fields);
            if (measurement.Fields.Values.Any(field => field.OwnsMetricName && metrics.Contains(field.MetricName)) || HasSeries(measurement, [], range))
            {
                yield return measurement;
            }
        }
    }

    /// <summary>Adds the policies and fields that only labels show, because the catalog was full or has lost entries.</summary>
    public Scope WithUnlisted(Scope scope)
    {
        DatabaseSchema schema = scope.Schema;
        foreach (FieldType type in (FieldType[])[FieldType.Float64, FieldType.Text])
        {
            ISeriesSource source = type == FieldType.Text ? Store.TypedSeries : Store.Series;
            foreach (string name in ValuesOf(source, SchemaNames.PolicyLabel).Where(name => !schema.DeclaredPolicies.ContainsKey(name)))
            {
                PolicyEntry policy = PolicyEntry.Autogen with { Name = name, IsDefault = false, IsBase = false, Position = schema.Policies[^1].Position + 1 };
                schema = schema.Policies.Append(policy).Aggregate(schema, (all, entry) => all.With(entry));
            }

            IEnumerable<FieldEntry> fields =
                from field in ValuesOf(source, SchemaNames.FieldLabel)
                from metric in ValuesOf(source, LabelNames.MetricName, new LabelMatcher(MatchType.Equal, SchemaNames.FieldLabel, field))
                select new FieldEntry(SchemaNames.MeasurementOf(metric, field), field, [type], OwnsMetricName: false);
            foreach (FieldEntry field in fields.Where(field => !scope.Schema.FieldsOf(field.Measurement).ContainsKey(field.Name)))
            {
                FieldEntry? number = schema.FieldsOf(field.Measurement).GetValueOrDefault(field.Name);
                schema = schema.With(field with { Types = [.. number?.Types ?? [], type] });
            }
        }

        return scope with { Schema = schema };

        IReadOnlyList<string> ValuesOf(ISeriesSource source, string label, params LabelMatcher[] matchers) =>
            source.LabelValues(label, Selection([.. matchers, .. scope.Matchers()], TimeRange.All), context.Stop);
    }

    /// <summary>Omits the fields that only other policies have. The catalog does not distinguish policies.</summary>
    public Measurement WithStoredFields(Measurement measurement) => measurement.Scope is { Policy: not null, Schema.DeclaredPolicies.Count: > 1 }
        ? measurement.Only(measurement.Fields.Keys.Where(field => HasSeries(measurement.Only([field]), [], TimeRange.All)))
        : measurement;

    public IEnumerable<string> TagKeys(Measurement measurement, LabelMatcher[] matchers, TimeRange range) =>
        Collect(measurement, matchers, range, (source, selection) => source.LabelNames(selection, context.Stop)).Select(measurement.TagOf).OfType<string>();

    public IEnumerable<string> TagValues(Measurement measurement, string tag, LabelMatcher[] matchers, TimeRange range) =>
        Collect(measurement, matchers, range, (source, selection) => source.LabelValues(measurement.LabelOf(tag), selection, context.Stop));

    /// <summary>Returns the tags of each series, sorted by key. A tag set is repeated for each field.</summary>
    public IEnumerable<Label[]> TagSets(Measurement measurement, LabelMatcher[] matchers, TimeRange range) =>
        Collect(measurement, matchers, range, LabelSets).Select(labels => (Label[])
        [
            .. labels.Where(label => !measurement.Scope.IsInternal(label.Name)).Select(label => label with { Name = measurement.TagOf(label.Name)! })
                .OrderBy(tag => tag.Name, Utf8Order.Instance),
        ]);

    public bool HasSeries(Measurement measurement, LabelMatcher[] matchers, TimeRange range) =>
        Collect(measurement, matchers, range, (source, selection) => source.LabelValues(LabelNames.MetricName, selection, context.Stop)).Any();

    private static FieldEntry Unowned(string measurement, string field) => new(measurement, field, [FieldType.Float64], OwnsMetricName: true);

    private SeriesSelection Selection(LabelMatcher[] matchers, TimeRange range) =>
        context.Selection(matchers, range) with { IncludesRetained = IncludesRetained };

    private IReadOnlyList<string> MetricNames(Scope scope, LabelMatcher[] matchers, TimeRange? range = null) =>
        Store.Series.LabelValues(LabelNames.MetricName, Selection([.. matchers, .. scope.Matchers()], range ?? TimeRange.All), context.Stop);

    private IEnumerable<LabelSet> LabelSets(ISeriesSource source, SeriesSelection selection)
    {
        using ISeriesCursor cursor = source.Select(selection with { LabelsOnly = true }, context.Stop);
        while (cursor.MoveNext())
        {
            context.Budget.ThrowIfStopped();
            yield return LabelSet.FromTrusted(cursor.Labels);
        }
    }

    private IEnumerable<T> Collect<T>(
        Measurement measurement, LabelMatcher[] matchers, TimeRange range, Func<ISeriesSource, SeriesSelection, IEnumerable<T>> read) =>
        measurement.Selectors().SelectMany(
            selector => read(selector.IsTyped ? Store.TypedSeries : Store.Series, Selection([.. selector.Matchers, .. matchers], range)));
}
