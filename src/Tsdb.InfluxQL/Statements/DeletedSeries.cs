using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Finds the series of a deletion: those that a <c>SELECT</c> with its clauses reads. Fails where that would be a guess.</summary>
/// <param name="statement">The deletion, without conditions on time.</param>
/// <param name="range">Its range.</param>
/// <param name="context">Its context.</param>
internal sealed class DeletedSeries(DeleteStatement statement, TimeRange range, StatementContext context)
{
    private const int MaxListedMetrics = 10;
    private const string JobLabel = "job";

    private static readonly LabelMatcher WithoutJob = new(MatchType.Equal, JobLabel, "");

    private readonly SchemaReader _schema = new(context) { IncludesRetained = true, IncludesRollups = true };
    private readonly Variable[] _variables = [.. statement.Condition?.Walk().OfType<Variable>().Distinct() ?? []];

    public static LabelMatcher[] All(Scope scope) => [new(MatchType.NotEqual, LabelNames.MetricName, ""), .. scope.Matchers()];

    /// <summary>Returns the metrics with the label of a database; null if it has no label of its own.</summary>
    public static LabeledMetrics? MetricsOf(Scope scope, StatementContext context) => scope.Database is null or "" or SchemaNames.DefaultDatabase
        ? null
        : new LabeledMetrics(context.Store.Schema, context.Store.Series, scope.Database);

    /// <summary>Returns the measurements that the statement names, with the fields to delete.</summary>
    public Measurement[] Measurements(Scope scope) => statement.Sources.Count == 0
        ? [.. _schema.Listed(scope, TimeRange.All, _ => true)]
        : [.. statement.Sources.SelectMany(source => Find(scope, source))];

    public IEnumerable<LabelMatcher[]> Selectors(Scope scope, Measurement[] measurements)
    {
        Array.ForEach(measurements, RejectFields);
        RejectUnrecordedNames(scope, measurements);

        // The label of a tag db depends on the measurement.
        IEnumerable<LabelMatcher[]> selectors = statement.Sources.Count == 0 && !_variables.Contains(TagConditions.MeasurementName)
            && !_variables.Any(tag => tag.Name.EndsWith(SchemaNames.DatabaseLabel, StringComparison.Ordinal))
            ? TagsOf(scope, "").Select(tags => (LabelMatcher[])[.. All(scope), .. tags])
            : from measurement in measurements
              from selector in measurement.DeletionSelectors()
              from tags in TagsOf(scope, measurement.Name)
              select (LabelMatcher[])[.. selector, .. tags];
        return MetricsOf(scope, context) is { } metrics && LabeledMetrics.TakesAnyName(name => Covers(scope, name))
            ? selectors.Select(selector => metrics.Confine(selector, range, context.Stop))
            : selectors;
    }

    private static string Unrecorded(string measurement, string[] metrics) =>
        $"the fields of {measurement} are not all recorded, and {metrics.Length} metrics could belong to it or to another measurement: "
        + $"{string.Join(", ", metrics.Take(MaxListedMetrics))}{(metrics.Length > MaxListedMetrics ? ", …" : "")}. "
        + "Name each of them as a measurement, or select them or leave them out with a regular expression in FROM";

    private List<LabelMatcher[]> TagsOf(Scope scope, string measurement) =>
        TagConditions.Alternatives(TagConditions.For(measurement, statement.Condition), tag => scope.LabelOf(measurement, tag));

    private bool Covers(Scope scope, string measurement) =>
        (statement.Sources.Count == 0 || statement.Sources.Any(source => source.Pattern?.IsMatch(measurement) == true)) && TagsOf(scope, measurement).Count > 0;

    private IEnumerable<Measurement> Find(Scope scope, MeasurementSource source)
    {
        Measurement[] found = [.. _schema.Find(scope, source, [statement.Field ?? SchemaNames.ValueField])];
        if (source.Name is not { } name)
        {
            return found;
        }

        Array.ForEach(found, RejectFields);
        if (found is [] && scope.Schema.Owners.GetValueOrDefault(name) is { } owner)
        {
            context.Notes.Warn($"{name} is not a measurement, but the metric name of the field {owner.Name} of {owner.Measurement}");
        }

        if (statement.Field is not null)
        {
            return found.Select(measurement => measurement.Only([statement.Field]));
        }

        ReportUnrecordedFields(scope, name, found.FirstOrDefault());
        return found;
    }

    // A metric m_f without a recorded field is either a field of m from before 0.3.0, or unrelated, as process_open_fds is to process.
    private void ReportUnrecordedFields(Scope scope, string name, Measurement? found)
    {
        bool isRecorded = found is not null && scope.Schema.Measurements.ContainsKey(name);
        if (isRecorded && scope.CatalogName is "" && scope.Schema.DeclaredPolicies.Values.SequenceEqual([PolicyEntry.Autogen]))
        {
            return; // the first line declared this policy, because there was no earlier data
        }

        // Scraped and OpenTelemetry metrics have a job, so they are not part of a measurement that never had one.
        string[] metrics = isRecorded && !_schema.HasTag(found!, JobLabel, TimeRange.All) ? Metrics(WithoutJob) : Metrics();
        if (metrics is [_, ..])
        {
            // Series without a database are mostly those of other protocols, which must not block the deletion.
            bool areLikelyLines = scope.CatalogName is not "" || (scope.Database is null && found is null && Metrics(WithoutJob) is [_, ..]);
            context.Notes.Warn(areLikelyLines ? throw new StatementException(Unrecorded(name, metrics)) : Unrecorded(name, metrics));
        }

        string[] Metrics(params LabelMatcher[] matchers) =>
        [
            .. TagsOf(scope, name).SelectMany(tags => _schema.UnrecordedFields(scope, name, [.. tags, .. matchers], range)).Distinct()
                .Where(metric => !statement.Sources.Any(other => other.Pattern?.IsMatch(metric) ?? other.Name == metric)),
        ];
    }

    private void RejectFields(Measurement measurement)
    {
        foreach (Variable variable in _variables.Where(variable => variable.Role != VariableRole.Tag && measurement.Fields.ContainsKey(variable.Name)))
        {
            if (_schema.HasValues(measurement, variable.Name, [], range) || !_schema.HasTag(measurement, variable.Name, range))
            {
                throw new StatementException(
                    $"a deletion takes conditions on tags and time only, but {variable.Name} is a field; a tag of that name is {variable.Name}::tag");
            }
        }
    }

    // With _name != 'cpu', the metric cpu_idle of an earlier release would count as another measurement.
    private void RejectUnrecordedNames(Scope scope, Measurement[] measurements)
    {
        var doubtful =
            from comparison in statement.Condition?.Walk().OfType<Binary>() ?? []
            where comparison.Walk().OfType<Variable>().SequenceEqual([TagConditions.MeasurementName])
            from metric in measurements.Select(measurement => measurement.Name)
            where !scope.Schema.Measurements.ContainsKey(metric) && !Names(comparison, metric)
            from split in SchemaNames.Splits(metric)
            where Names(comparison, split.Measurement)
            group metric by split.Measurement;
        if (doubtful.FirstOrDefault() is { } metrics)
        {
            throw new StatementException(Unrecorded(metrics.Key, [.. metrics.Distinct()]));
        }

        static bool Names(Binary comparison, string name) => (TagConditions.Alternatives(TagConditions.For(name, comparison), tag => tag).Count > 0)
            != (comparison.Operator is BinaryOperator.NotEqual or BinaryOperator.NotMatches);
    }
}
