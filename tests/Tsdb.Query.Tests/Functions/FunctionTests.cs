using System.Globalization;
using Tsdb.Model.Labels;
using Tsdb.Query.Analysis;
using Tsdb.Query.Functions;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax.Tree;
using Tsdb.Testing.Reading;

namespace Tsdb.Query.Tests.Functions;

/// <summary>Verifies that each function behaves as its definition declares. New functions are covered automatically.</summary>
public sealed class FunctionTests
{
    private const long StepMs = ((((31 * 24) + 1) * 60) + 1) * 60_000L; // so that every part of the calendar changes
    private const int Steps = 30;

    private static IEnumerable<Function> All => FunctionTable.All.Select(static signature => FunctionTable.Of(new Call(default, signature.Name, [])));

    // The excluded functions describe the whole query, so they differ between instant and range queries.
    private static IEnumerable<string> ThatEvaluateSteps => All.Select(static function => function.Name).Except(["start", "end", "step", "range"]);

    private static IEnumerable<string> ThatKeepOrDropNames =>
        from function in All
        where function.Returns == ValueKind.Vector && function.MetricName != MetricNameUse.Changed
        select function.Name;

    /// <summary>A time-dependent function that does not declare it would repeat the first step's result at all steps.</summary>
    [TestCaseSource(nameof(ThatEvaluateSteps))]
    public void Call_ArgumentsPinnedToOneTime_HasTheResultOfEachStep(string name)
    {
        string query = CallOf(name, at: " @ 100");

        using QueryResult range = Engine().Range(query, 0, StepMs * (Steps - 1), StepMs);

        Assert.That(PointsOf(range), Is.EquivalentTo(Enumerable.Range(0, Steps).SelectMany(step =>
        {
            using QueryResult instant = Engine().Instant(query, step * StepMs);
            return PointsOf(instant);
        })));
    }

    [TestCaseSource(nameof(ThatKeepOrDropNames))]
    public void Call_SeriesWithMetricName_KeepsOrDropsItAsDeclared(string name)
    {
        using QueryResult result = Engine().Instant(CallOf(name, at: ""), 100_000);

        bool keepsName = FunctionTable.Of(new Call(default, name, [])).MetricName == MetricNameUse.Kept;
        Assert.That(result.Series.Select(static series => series.Labels.MetricName), Has.All.EqualTo(keepsName ? "c_total" : ""));
    }

    private static string CallOf(string name, string at)
    {
        FunctionSignature signature = FunctionTable.Find(name)!;
        IEnumerable<string> arguments = Enumerable.Range(0, signature.MinArguments).Select(index => signature.ArgumentKind(index) switch
        {
            ValueKind.Vector => $"c_total{at}",
            ValueKind.Matrix => $"c_total[1m]{at}",
            ValueKind.Scalar => "0.5",
            _ => "\"a\"",
        });
        string call = $"{name}({string.Join(", ", arguments)})";
        return signature.Returns == ValueKind.Scalar ? $"vector({call})" : call;
    }

    private static QueryEngine Engine()
    {
        InMemorySeriesSource source = new InMemorySeriesSource()
            .Add(LabelSet.OfMetric("c_total", ("le", "1")), stepMs: 10_000, [.. Enumerable.Range(1, 12).Select(static i => (double)(i * i))])
            .Add(LabelSet.OfMetric("c_total", ("le", "+Inf")), stepMs: 10_000, [.. Enumerable.Range(1, 12).Select(static i => 3.0 * i * i)]);
        return new QueryEngine(source, new QueryEngineOptions(), TimeProvider.System);
    }

    // Windows that overlap may be summed up in another order than a single one, which shows in the last digits.
    private static IEnumerable<(LabelSet Labels, long TimestampNs, string Value)> PointsOf(QueryResult result) =>
    [
        .. from series in result.Series
           from point in series
           select (series.Labels, point.TimestampNs, point.Value.ToString("G9", CultureInfo.InvariantCulture)),
    ];
}
