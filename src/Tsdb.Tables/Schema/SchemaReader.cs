using System.Collections.Immutable;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Text;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Tables.Schema;

/// <summary>Finds databases, measurements and tags, from the catalog and the index.</summary>
/// <remarks>A metric that no field owns is a measurement with the field <c>value</c>.</remarks>
internal sealed class SchemaReader(StatementContext context)
{
    private static readonly LabelMatcher WithoutFieldLabel = new(MatchType.Equal, SchemaNames.FieldLabel, "");
    private static readonly LabelMatcher LabeledDefault = new(MatchType.Equal, SchemaNames.DatabaseLabel, SchemaNames.DefaultDatabase);

    private bool? _hasLabeledDefault;

    /// <inheritdoc cref="SeriesSelection.IncludesRetained"/>
    public bool IncludesRetained { private get; init; }

    /// <summary>True to also find the series of which only rollups remain.</summary>
    public bool IncludesRollups { private get; init; }

    /// <summary>
    /// True to list a name only if it has a sample in the range. Otherwise a chunk that spans the range is enough, which is faster: a meter with rows at
    /// 00:00 and 02:00 is then listed for 01:00.
    /// </summary>
    public bool IsExact { private get; init; }

    private ITableStore Store => context.Store;

    // Those of visible raw samples. One listing serves all names of a statement, each of which would otherwise cost calls to every shard group.
    private HashSet<string> AllLabels => field ??=
        [.. Store.Series.LabelNames(Selection([], TimeRange.All), context.Stop), .. Store.TypedSeries.LabelNames(Selection([], TimeRange.All), context.Stop)];

    // A unified directory has db="tsdb" only if a sample brought that label, or a block of an older directory was recovered from the tier.
    // The notes are dropped: the lookup covers all time, and the statement reports what is unreadable in its own range.
    private bool HasLabeledDefault => _hasLabeledDefault ??= ((ISeriesSource[])[Store.Series, Store.TypedSeries]).Any(source =>
        source.LabelValues(LabelNames.MetricName, Selection([LabeledDefault], TimeRange.All) with { Limit = 1, Notes = new() }, context.Stop).Count > 0);

    /// <summary>Returns the database of a statement, or else that of the request.</summary>
    public string DatabaseName(string? named) => named ?? context.Database
        ?? (Store.Databases.Default.IsShared
            ? SchemaNames.DefaultDatabase
            : throw new StatementException($"database name required: series that were written without one are in the database {SchemaNames.DefaultDatabase}"));

    /// <summary>The listed databases, sorted.</summary>
    public IEnumerable<string> Databases() => Store.Databases.Listed.Append(SchemaNames.DefaultDatabase).Distinct().Order(Utf8Order.Instance);

    /// <summary>Databases that together hold every series once. One whose label came through another protocol is found in the index.</summary>
    public IEnumerable<string> StoredDatabases() => !Store.Databases.Default.IsShared
        ? Databases().Union(Store.Series.LabelValues(SchemaNames.DatabaseLabel, Selection([], TimeRange.All), context.Stop))
        : [SchemaNames.DefaultDatabase, .. Store.Schema.SeparateDatabases.Where(name => Exists(ScopesOf(name)[0])).Order(Utf8Order.Instance)];

    /// <summary>Returns the scopes of a database over all policies, whether it exists or not. The last one holds its policies and continuous queries.</summary>
    public Scope[] ScopesOf(string database)
    {
        ResolvedDatabase resolved = Store.Databases.Resolve(database);
        if (resolved.IsShared)
        {
            return [new Scope(Database: null, Policy: null, context.SchemaOf("")) { Owner = resolved.PolicyOwner, Exclusion = Store.Databases.Exclusion }];
        }

        IEnumerable<string> labels = resolved.IsUnifiedDefault && !HasLabeledDefault ? [resolved.Label] : resolved.ReadLabels;
        return [.. labels.Select(label => new Scope(label, Policy: null, context.SchemaOf(label)) { IsUnifiedDefault = resolved.IsUnifiedDefault })];
    }

    /// <summary>Like <see cref="ScopesOf"/>, but fails if the database is not listed and has no series.</summary>
    public Scope[] ExistingScopes(string database) =>
        ScopesOf(database) is var scopes && Exists(scopes[0])
            ? scopes
            : throw new StatementException($"database not found: {database}") { ErrorCode = TsdbErrorCode.DatabaseNotFound };

    public bool Exists(Scope scope) =>
        scope.Database is null or "" or SchemaNames.DefaultDatabase
        || !scope.Schema.Measurements.IsEmpty || Store.Databases.Listed.Contains(scope.Database) || HasSeries(scope);

    public bool HasSeries(Scope scope, params LabelMatcher[] matchers) => ValuesOf(scope, LabelNames.MetricName, matchers, limit: 1).Any();

    /// <summary>Returns the values of a label in the float series, and then in the typed ones.</summary>
    public IEnumerable<string> ValuesOf(Scope scope, string label, LabelMatcher[] matchers, int limit = int.MaxValue) =>
        from source in (ISeriesSource[])[Store.Series, Store.TypedSeries]
        from value in source.LabelValues(label, Selection([.. matchers, .. scope.Matchers()], TimeRange.All) with { Limit = limit }, context.Stop)
        select value;

    /// <summary>Returns the metrics that no field owns: those of other protocols, and lines that were written before the catalog existed.</summary>
    public IEnumerable<string> UnownedMetrics(Scope scope, LabelMatcher[] matchers, TimeRange range) =>
        MetricNames(scope, [WithoutFieldLabel, .. matchers], range).Where(name => !scope.Schema.Owners.ContainsKey(name));

    /// <summary>Returns the unowned metrics that a <c>SELECT</c> would read as fields of a measurement. They may as well belong to another.</summary>
    public IEnumerable<string> UnrecordedFields(Scope scope, string measurement, LabelMatcher[] matchers, TimeRange range)
    {
        var prefixed = new LabelMatcher(MatchType.Matches, LabelNames.MetricName, $"{RegexText.Quote(SchemaNames.MetricName(measurement, ""))}.+");
        return UnownedMetrics(scope, [prefixed, .. matchers], range).Where(metric => SchemaNames.Splits(metric)
            .Any(split => split.Measurement == measurement && !scope.Schema.FieldsOf(measurement).ContainsKey(split.Field)));
    }

    /// <summary>Returns the measurement of a name, if it exists.</summary>
    /// <param name="scope">Where to look.</param>
    /// <param name="name">The name.</param>
    /// <param name="fields">The fields to look for among the metrics outside of the catalog.</param>
    public IEnumerable<Measurement> Find(Scope scope, string name, IEnumerable<string> fields)
    {
        if (scope.Schema.FieldsOf(name).IsEmpty) // a restored catalog lacks what other shard groups have stored since its backup
        {
            scope = WithUnlisted(scope, new LabelMatcher(MatchType.Matches, LabelNames.MetricName, $"{RegexText.Quote(name)}(_.+)?"));
        }

        ImmutableSortedDictionary<string, FieldEntry> known = scope.Schema.FieldsOf(name);
        IEnumerable<string> strings = scope.MayHoldEarlierLines ? known.Values.Where(field => field.Types is [FieldType.Text]).Select(field => field.Name) : [];
        string[] candidates = [.. fields.Union(strings).Where(field => MayBeUnowned(scope, name, field))];
        if (candidates.Length > 0)
        {
            LabelMatcher metrics = LabelMatcher.OneOf(LabelNames.MetricName, candidates.Select(field => SchemaNames.MetricName(name, field)));
            known = WithUnowned(scope, name, candidates, [.. MetricNames(scope, [metrics, WithoutFieldLabel])]);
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
            var measurement = new Measurement(name, scope, WithUnowned(scope, name, [SchemaNames.ValueField], unowned));
            if (measurement.Fields.Values.Any(field => field.OwnsMetricName && metrics.Contains(field.MetricName)) || HasSeries(measurement, [], range))
            {
                yield return measurement;
            }
        }
    }

    /// <summary>Adds the fields that only labels show, because the catalog was full or has lost entries.</summary>
    public Scope WithUnlisted(Scope scope, params LabelMatcher[] matchers)
    {
        DatabaseSchema schema = scope.Schema;
        foreach (FieldType type in (FieldType[])[FieldType.Float64, FieldType.Text])
        {
            ISeriesSource source = type == FieldType.Text ? Store.TypedSeries : Store.Series;
            LabelMatcher[] labeled = [new(MatchType.NotEqual, SchemaNames.FieldLabel, ""), .. matchers, .. scope.Matchers()];
            IEnumerable<FieldEntry> fields = LabelSets(source, Selection(labeled, TimeRange.All))
                .Select(labels => (Metric: labels[LabelNames.MetricName], Field: labels[SchemaNames.FieldLabel])).Distinct()
                .Select(found => new FieldEntry(SchemaNames.MeasurementOf(found.Metric, found.Field), found.Field, [type], OwnsMetricName: false));
            foreach (FieldEntry field in fields.Where(field => !scope.Schema.FieldsOf(field.Measurement).ContainsKey(field.Name)))
            {
                FieldEntry? number = schema.FieldsOf(field.Measurement).GetValueOrDefault(field.Name);
                schema = schema.With(field with { Types = [.. number?.Types ?? [], type] });
            }
        }

        return scope with { Schema = schema };
    }

    /// <summary>Omits the fields that only other policies have. The catalog lists the fields of all policies together.</summary>
    public Measurement WithStoredFields(Measurement measurement)
    {
        if (measurement.Scope is { Policy: "", Schema.DeclaredPolicies.Count: <= 1 } scope
            && !HasSeries(scope with { Policy = null }, new LabelMatcher(MatchType.NotEqual, SchemaNames.PolicyLabel, "")))
        {
            return measurement;
        }

        HashSet<string> stored = [.. MetricsOf(measurement, [], TimeRange.All)];
        return measurement.Only(measurement.Fields.Values.Where(field => stored.Contains(field.MetricName)).Select(field => field.Name));
    }

    /// <summary>Returns the types of a field's values in a policy and range. Reads the index only if the field has several types.</summary>
    public IReadOnlyCollection<FieldType> TypesOf(Measurement measurement, FieldEntry field, LabelMatcher[] matchers, TimeRange range)
    {
        if (field.Types.Length == 1)
        {
            return field.Types;
        }

        HashSet<FieldType> held = field.Types.Contains(FieldType.Text) && HasString(Of(isTyped: true, range), field) ? [FieldType.Text] : [];
        FieldType[] earlier = field.EarlierTypes;
        foreach ((TimeRange period, FieldType[] types) in field.FloatTypesOverTime(measurement.Scope.Policy!))
        {
            if (period.Intersect(range) is { IsEmpty: false } part && !held.IsSupersetOf(types) && HasSample(Store.Series, Of(isTyped: false, part)))
            {
                held.UnionWith(types);
            }

            // A period does not know of the values that were still being written when it began, such as 21.5 before 19i in one request.
            if (!types.Contains(FieldType.Float64) && !held.IsSupersetOf(earlier) && period.Intersect(range) is { IsEmpty: false } claimed
                && StoredNumbers.AnyMisfit(Store.Series, Of(isTyped: false, claimed), types, context.Stop))
            {
                held.UnionWith(earlier);
            }
        }

        return held;

        SeriesSelection Of(bool isTyped, TimeRange part) => Selection([.. measurement.Selector(field, isTyped), .. matchers], part);
    }

    /// <summary>Notes the series of a measurement that an ordinary label <c>db</c> keeps out of the default database.</summary>
    public void NoteOtherDatabaseLabels(Measurement measurement, TimeRange range)
    {
        const int MaxListed = 5;
        if (measurement.Scope.Database is not "")
        {
            return;
        }

        LabelMatcher[] labeled =
        [
            LabelMatcher.OneOf(LabelNames.MetricName, measurement.Fields.Values.Select(field => field.MetricName)),
            LabelMatcher.NoneOf(SchemaNames.DatabaseLabel, ["", SchemaNames.DefaultDatabase]),
        ];
        IReadOnlyList<string> values = Store.Series.LabelValues(SchemaNames.DatabaseLabel, Selection(labeled, range), context.Stop);
        if (values.Count > 0 && values.Except(Store.Databases.Listed).Take(MaxListed).ToArray() is [_, ..] others)
        {
            context.Notes.NoteOmitted($"the series of {measurement.Name} that have a label db, such as {string.Join(", ", others)}: "
                + "name that value as the database, or use PromQL");
        }
    }

    /// <summary>Reads a field's strings, or its other values, to count them.</summary>
    public ValueTally Tally(Measurement measurement, string field, bool ofStrings, LabelMatcher[] matchers, TimeRange range)
    {
        SeriesSelection selection = Selection([.. measurement.Selector(measurement.Fields[field], ofStrings), .. matchers], range);
        using ISeriesCursor cursor = (ofStrings ? Store.TypedSeries : Store.Series).Select(selection with { LabelsOnly = false }, context.Stop);
        return ofStrings ? ValueTally.OfStrings(cursor) : ValueTally.OfFloats(cursor);
    }

    /// <summary>Returns true if a selector matches a sample or a string in a range.</summary>
    public bool HasSample(LabelMatcher[] selector, TimeRange range) =>
        HasSample(Store.Series, Selection(selector, range)) || HasSample(Store.TypedSeries, Selection(selector, range));

    /// <summary>Returns true if a series of a measurement has a tag. Fast if no series has such a label.</summary>
    public bool HasTag(Measurement measurement, string tag, TimeRange range) =>
        measurement.LabelOf(tag) is var label && (IncludesRetained || IncludesRollups || AllLabels.Contains(label))
        && HasSeries(measurement, [new LabelMatcher(MatchType.NotEqual, label, "")], range);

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

    public bool HasSeries(Measurement measurement, LabelMatcher[] matchers, TimeRange range) => MetricsOf(measurement, matchers, range).Any();

    /// <summary>Returns true if a field has a value in a range.</summary>
    public bool HasValues(Measurement measurement, string field, LabelMatcher[] matchers, TimeRange range) =>
        Collect<bool>(measurement.Only([field]), matchers, range, (source, selection) => [HasSample(source, selection)]).Contains(true);

    // A field of strings leaves its metric name to the numbers that were written before the catalog existed.
    private static bool MayBeUnowned(Scope scope, string measurement, string field) =>
        scope.Schema.FieldsOf(measurement).GetValueOrDefault(field) is null or { Types: [FieldType.Text] }
        && !scope.Schema.Owners.ContainsKey(SchemaNames.MetricName(measurement, field));

    private static ImmutableSortedDictionary<string, FieldEntry> WithUnowned(Scope scope, string measurement, string[] fields, HashSet<string> metrics)
    {
        ImmutableSortedDictionary<string, FieldEntry> known = scope.Schema.FieldsOf(measurement);
        return known.SetItems(
            from name in fields
            where metrics.Contains(SchemaNames.MetricName(measurement, name)) && MayBeUnowned(scope, measurement, name)
            let types = known.GetValueOrDefault(name)?.Types ?? []
            select KeyValuePair.Create(name, new FieldEntry(measurement, name, types.Insert(0, FieldType.Float64), OwnsMetricName: true)));
    }

    // A list of labels would also count a chunk that only spans the range.
    private bool HasSample(ISeriesSource source, SeriesSelection selection) => LabelSets(source, selection with { Limit = 1 }).Any();

    // The typed series of a field also hold the exact copies of its wide integers.
    private bool HasString(SeriesSelection selection, FieldEntry field)
    {
        if (!field.Types.Any(type => type.IsInteger))
        {
            return HasSample(Store.TypedSeries, selection);
        }

        using ISeriesCursor cursor = Store.TypedSeries.Select(selection with { LabelsOnly = false }, context.Stop);
        while (cursor.MoveNext())
        {
            for (IHistogramReader values = cursor.Histograms; values.MoveNext();)
            {
                if (values.Encoded.StartsWith(OpaqueValue.TextTag))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private IEnumerable<string> MetricsOf(Measurement measurement, LabelMatcher[] matchers, TimeRange range) =>
        Collect(measurement, matchers, range, (source, selection) => source.LabelValues(LabelNames.MetricName, selection, context.Stop));

    private SeriesSelection Selection(LabelMatcher[] matchers, TimeRange range) =>
        context.Lookup(matchers, range) with
        {
            IncludesRetained = IncludesRetained,
            AsWritten = !IncludesRollups,
            LabelsOnly = IsExact && range != TimeRange.All,
        };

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
