using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Time;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Executes a <c>SHOW</c> of measurements, tags, fields or series, and their cardinalities, which are always exact.</summary>
internal sealed class SchemaListing(ShowStatement show, StatementContext context)
{
    private const int RowBytes = 150;

    private static readonly Comparer<string[]> RowOrder = Comparer<string[]>.Create((a, b) => a.AsSpan().SequenceCompareTo(b, Utf8Order.Instance));

    private readonly SchemaReader _schema = new(context) { IsExact = true };
    private readonly Condition _condition = Condition.Of(show.Condition, new TimeExpressions(context.NowNs, zone: null));

    public IEnumerable<InfluxSeries> Execute()
    {
        context.CheckBlocks(_condition.Range);
        (string Name, string[][] Rows)[] found =
        [
            .. Measurements().GroupBy(measurement => measurement.Name).OrderBy(same => same.Key, Utf8Order.Instance)
                .Select(same => (same.Key, Rows: Distinct(same.SelectMany(RowsOf)))).Where(measurement => measurement.Rows.Length > 0),
        ];
        bool isPlainEstimate = show is { Counting: Counting.Estimated, Sources: [], Condition: null, Rows: (0, 0) };
        IEnumerable<InfluxSeries> tables = (show.Subject, show.Counting) switch
        {
            (ShowSubject.Measurements, Counting.None) => [Table("measurements", found.SelectMany(measurement => measurement.Rows))],
            (ShowSubject.Series, Counting.None) => [Table(null, found.SelectMany(measurement => measurement.Rows))],
            (_, Counting.None) => show.Series.Of(found).Select(measurement => Table(measurement.Name, measurement.Rows)),
            (ShowSubject.Measurements or ShowSubject.Series, _) when isPlainEstimate => [Count(null, "cardinality estimation", found.Sum(m => m.Rows.Length))],
            (ShowSubject.Measurements, _) => found.Length == 0 ? [] : [Count(null, "count", found.Length)],
            _ => found.Select(measurement => Count(measurement.Name, "count", measurement.Rows.DistinctBy(Counted).Count())),
        };
        return tables.Where(table => table.RowCount > 0).DefaultIfEmpty(Placeholder());
    }

    private static InfluxSeries Count(string? name, string column, long count) => Listings.Of(name, [column], [[FieldValue.From(count)]]);

    private InfluxSeries Table(string? name, IEnumerable<string[]> rows) => Listings.Of(name, Columns(), show.Rows.Of(rows).Select(Listings.Row));

    private InfluxSeries Placeholder() => show.Counting == Counting.None
        ? Listings.Placeholder(hasName: show.Subject != ShowSubject.Series, Columns(), FieldType.Text)
        : Listings.Placeholder(hasName: show.Subject != ShowSubject.Measurements, ["count"], FieldType.Signed64);

    // A tag value counts once even if several keys have it, and a field even if it has several types.
    private string Counted(string[] row) => show.Subject == ShowSubject.TagValues ? row[1] : row[0];

    private string[] Columns() => show.Subject switch
    {
        ShowSubject.Measurements => ["name"],
        ShowSubject.Series => ["key"],
        ShowSubject.TagKeys => ["tagKey"],
        ShowSubject.TagValues => ["key", "value"],
        _ => ["fieldKey", "fieldType"],
    };

    private string[][] Distinct(IEnumerable<string[]> rows)
    {
        var sorted = new SortedSet<string[]>(RowOrder);
        foreach (string[] row in rows)
        {
            context.Budget.Take(sorted.Add(row) ? RowBytes + (2L * row.Sum(cell => cell.Length)) : 0);
        }

        return [.. sorted];
    }

    private IEnumerable<Measurement> Measurements() =>
        from source in show.Sources.DefaultIfEmpty(new MeasurementSource(null, null, null))
        from scope in ScopesOf(source)
        from measurement in source.Name is { } name
            ? Named(scope, source, name)
            : _schema.Listed(scope, TimeRange.All, name => source.Pattern?.IsMatch(name) ?? true)
        select measurement;

    // Without a database, a statement covers all of them, and their label is a tag.
    private IEnumerable<Scope> ScopesOf(MeasurementSource source)
    {
        var policies = new PolicyReader(context);
        (bool isPerPolicy, string? name) = (source.Policy is not null || show.Subject == ShowSubject.FieldKeys, source.Policy ?? context.Policy);
        return (source.Database ?? show.Database ?? context.Database) is { } database
            ? isPerPolicy ? policies.InPolicy(database, name) : _schema.ExistingScopes(database)
            : from scope in _schema.StoredDatabases().SelectMany(_schema.ScopesOf)
              let policy = isPerPolicy ? policies.Find(scope, name) : null
              where policy is not null || !isPerPolicy
              select scope with { Policy = policy?.Label, IsDatabaseATag = true };
    }

    // Lines that were written before the catalog existed are metrics named measurement_field, and clients of that time ask by either name.
    private IEnumerable<Measurement> Named(Scope scope, MeasurementSource source, string name) =>
        _schema.Find(scope, source, [SchemaNames.ValueField]).ToArray() is { Length: > 0 } found ? found
        : scope.MayHoldEarlierLines && scope.Schema.Owners.GetValueOrDefault(name) is { } owner
            ? [new Measurement(owner.Measurement, scope, scope.Schema.FieldsOf(owner.Measurement)).Only([owner.Name]) with { Name = name }]
        : _schema.Listed(
            scope, TimeRange.All, metric => metric.StartsWith($"{name}_", StringComparison.Ordinal) && !scope.Schema.Measurements.ContainsKey(metric));

    // As in InfluxDB, a list of tags ignores a comparison with a number or a Boolean. Dashboards rely on it.
    private Expression? WithoutValueComparisons(Expression? condition)
    {
        if (condition is Binary { Operator.IsComparison: true, Left: Variable variable, Right: Literal { Value.Type: not FieldType.Text } })
        {
            context.Notes.Warn($"the condition on {variable.Name} is ignored: compare a tag with a string in single quotes");
            return new Literal(FieldValue.From(true));
        }

        return condition is Binary { Operator: BinaryOperator.And or BinaryOperator.Or } both
            ? both with { Left = WithoutValueComparisons(both.Left)!, Right = WithoutValueComparisons(both.Right)! }
            : condition;
    }

    // As in InfluxDB, each comparison is about the measurement: it has the tag, and some value is equal or, if the comparison is negated, none is.
    private bool Satisfies(Measurement measurement, Expression? condition)
    {
        if (condition is Binary { Operator: BinaryOperator.And or BinaryOperator.Or } chain)
        {
            IEnumerable<bool> parts = TagConditions.Operands(chain, chain.Operator).Select(part => Satisfies(measurement, part));
            return chain.Operator == BinaryOperator.And ? !parts.Contains(false) : parts.Contains(true);
        }

        return TagConditions.Alternatives(condition, measurement.LabelOf).Exists(matchers => matchers switch
        {
            [{ Type: MatchType.Equal or MatchType.Matches } wanted] => Has(wanted, Present(wanted)),
            [var negated] => Has(Present(negated)) && !Has(Opposite(negated), Present(negated)),
            _ => Has(matchers),
        });

        bool Has(params LabelMatcher[] matchers) => _schema.HasSeries(measurement, matchers, _condition.Range);

        static LabelMatcher Present(LabelMatcher tag) => new(MatchType.NotEqual, tag.Name, "");

        static LabelMatcher Opposite(LabelMatcher tag) => new(tag.Type == MatchType.NotEqual ? MatchType.Equal : MatchType.Matches, tag.Name, tag.Value);
    }

    private IEnumerable<string[]> RowsOf(Measurement measurement)
    {
        Expression? condition = TagConditions.For(
            measurement.Name, show.Subject is ShowSubject.TagKeys or ShowSubject.TagValues ? WithoutValueComparisons(_condition.Rest) : _condition.Rest);
        if (show is { Subject: ShowSubject.Measurements, Counting: Counting.None })
        {
            return !_condition.Range.IsEmpty && Satisfies(measurement, condition) ? [[measurement.Name]] : [];
        }

        IEnumerable<LabelMatcher[]> alternatives = TagConditions.Alternatives(condition, measurement.LabelOf);
        TimeRange range = _condition.Range;
        return range.IsEmpty ? [] : alternatives.SelectMany(matchers => show.Subject switch
        {
            ShowSubject.Measurements => _schema.HasSeries(measurement, matchers, range) ? [[measurement.Name]] : [],
            ShowSubject.TagKeys => _schema.TagKeys(measurement, matchers, range).Where(show.Keys.Contains).Select(key => new[] { key }),
            ShowSubject.TagValues =>
                from key in show.Keys.Names?.Where(name => measurement.TagOf(measurement.LabelOf(name)) == name)
                    ?? _schema.TagKeys(measurement, matchers, range).Distinct().Where(show.Keys.Contains)
                from value in _schema.TagValues(measurement, key, matchers, range)
                select new[] { key, value },
            ShowSubject.Series => _schema.TagSets(measurement, matchers, range).Select(tags => new[] { LineText.SeriesKey(measurement.Name, tags) }),
            _ =>
                from field in _schema.HasSeries(measurement, matchers, range) ? _schema.WithStoredFields(measurement).Fields.Values : []
                from type in _schema.TypesOf(measurement, field, matchers, range)
                select new[] { field.Name, type.Keyword },
        });
    }
}
