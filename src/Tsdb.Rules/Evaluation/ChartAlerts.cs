using Tsdb.Embedded.Charts;
using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax.Text;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Evaluation;

/// <summary>Evaluates an alerting rule that watches a chart: each series whose figure meets the condition is an alert.</summary>
internal static class ChartAlerts
{
    private const string MetricLabel = "metric";

    public static RuleResult Evaluate(Rule rule, ChartCondition condition, ChartContext context, long timeMs)
    {
        Chart chart = ChartEngine.Compute(context, condition.At(timeMs));
        if (condition.Column is { } column && chart.Columns is not [] && !chart.Columns.Contains(column))
        {
            throw new Tsdb.Query.Errors.QueryExecutionException($"the query has no numeric column {column}");
        }

        ChartSeries[] watched = [.. chart.Series.Where(series => (condition.Column ?? series.Column) == series.Column && !series.Figures.IsEmpty)];
        bool needsNames = watched.DistinctBy(NameOf).Skip(1).Any();
        (List<SqlRow> alerts, HashSet<LabelSet> present) = ([], []);
        foreach (ChartSeries series in watched)
        {
            LabelSet labels = LabelSet.Of(
            [
                .. series.Labels.Where(label => label.Name != LabelNames.MetricName).Select(label => (label.Name, label.Value))
                    .Concat(needsNames ? [(MetricLabel, NameOf(series))] : []).DistinctBy(label => label.Item1),
            ]);
            present.Add(Without(labels, rule));
            double value = Scaled(series.Figures.Of(condition.Request.Reduction), condition.Scale);
            if (condition.SilentMs is { } silentMs
                ? timeMs - Timestamps.ToMilliseconds(series.Latest!.Value.TimeNs) > silentMs
                : (value > condition.Above || value < condition.Below) && !(condition.KeepsLast == false && series.Latest is { IsOverdue: true }))
            {
                alerts.Add(new SqlRow(labels, value, labels));
            }
        }

        alerts.AddRange(condition.IsLatched ? Firing(rule, context, timeMs).Except(present).Select(labels => new SqlRow(labels, double.NaN, labels)) : []);
        return new RuleResult(new ResultVector(alerts), ResultVector.IsPartial(chart.Warnings));
    }

    // It divides where it can: 3 × 0.1 is above 0.3, and 3 / 10 is not.
    private static double Scaled(double value, double scale) =>
        Math.Round(1 / scale) is var divisor && Math.Abs((divisor * scale) - 1) < 1e-15 ? value / divisor : value * scale;

    private static string NameOf(ChartSeries series) => series.Column is null
        ? series.Labels.FirstOrDefault(label => label.Name == LabelNames.MetricName).Value ?? ""
        : $"{series.Measurement} {series.Column}".Trim();

    // A series that has left the range has not recovered. The stored alerts outlast a restart, which the rule's memory does not.
    private static LabelSet[] Firing(Rule rule, ChartContext context, long timeMs)
    {
        using QueryResult result = context.Database.Query(
            $"ALERTS{{{AlertSeries.NameLabel}={QuotedText.Quote(rule.Name)},alertstate=\"firing\"}}", timeMs, context.Parameters, context.Stop);
        return [.. result.Series.Select(series => Without(series.Labels, rule))];
    }

    private static LabelSet Without(LabelSet labels, Rule rule) => LabelSet.Of(
    [
        .. from label in labels
           where label.Name is not (LabelNames.MetricName or AlertSeries.NameLabel or "alertstate") && rule.Labels.All(own => own.Name != label.Name)
           select (label.Name, label.Value),
    ]);
}
