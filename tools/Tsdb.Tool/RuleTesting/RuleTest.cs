using System.Globalization;
using Tsdb.Model.Labels;
using Tsdb.Rules.Yaml;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.RuleTesting;

/// <summary>Input series and what is expected of them. Series notation is parsed when the test runs, so that a mistake fails only this test.</summary>
internal sealed record RuleTest(
    YamlValue Source, string Name, TimeSpan Interval, long StartMs, LabelSet ExternalLabels, string ExternalUrl, RuleTest.Input[] Inputs,
    RuleTest.AlertCase[] AlertCases, RuleTest.QueryCase[] QueryCases)
{
    /// <summary>The limit of timestamps in nanoseconds, in the year 2262.</summary>
    public const long MaxTimeMs = long.MaxValue / 1_000_000;

    /// <exception cref="Rules.ConfigurationException">The test is invalid.</exception>
    public static RuleTest Read(YamlValue test, TimeSpan defaultInterval) => test.Map(map => new RuleTest(
        test,
        map["name"].Text() ?? "",
        map["interval"].Duration() is { Ticks: > 0 } interval ? interval : defaultInterval,
        ReadStart(map["start_timestamp"]),
        LabelSet.Of([.. ReadTexts(map["external_labels"]).Where(label => label.Key.Length > 0).Select(label => (label.Key, label.Value))]),
        map["external_url"].Text() ?? "",
        map["input_series"].List(input => input.Map(series => new Input(input, series["series"].Text() ?? "", series["values"].Text() ?? ""))),
        map["alert_rule_test"].List(ReadAlertCase),
        map["promql_expr_test"].List(ReadQueryCase)));

    private static long ReadStart(YamlValue start) => start.Text() is not { } text ? 0
        : long.TryParse(text, CultureInfo.InvariantCulture, out _) ? (long)start.Integer(-MaxTimeMs / 1000, MaxTimeMs / 1000)! * 1000
        : TimeText.TryParseDate(text, out DateTimeOffset time) && Math.Abs(time.ToUnixTimeMilliseconds()) < MaxTimeMs ? time.ToUnixTimeMilliseconds()
        : throw start.Error("expected Unix seconds or an RFC 3339 time between the years 1678 and 2262");

    private static Dictionary<string, string> ReadTexts(YamlValue map) => map.Entries().ToDictionary(entry => entry.Key, entry => entry.Value.Text() ?? "");

    private static AlertCase ReadAlertCase(YamlValue source) => source.Map(map => new AlertCase(
        source, map["eval_time"].Duration() ?? TimeSpan.Zero, map["alertname"].Text() ?? "",
        map["exp_alerts"].List(item => item.Map(alert => new ExpectedAlert(ReadTexts(alert["exp_labels"]), ReadTexts(alert["exp_annotations"]))))));

    private static QueryCase ReadQueryCase(YamlValue source) => source.Map(map => new QueryCase(
        source, map["eval_time"].Duration() ?? TimeSpan.Zero, map["expr"].Text() ?? "",
        map["exp_samples"].List(item => item.Map(sample =>
            new ExpectedSample(sample["labels"].Text() ?? "", sample["value"].Number() ?? 0, sample["histogram"].Text() ?? "")))));

    internal sealed record Input(YamlValue Source, string Series, string Values);

    internal sealed record AlertCase(YamlValue Source, TimeSpan Time, string AlertName, ExpectedAlert[] Alerts);

    internal sealed record ExpectedAlert(Dictionary<string, string> Labels, Dictionary<string, string> Annotations);

    internal sealed record QueryCase(YamlValue Source, TimeSpan Time, string Expression, ExpectedSample[] Samples);

    internal sealed record ExpectedSample(string Labels, double Value, string Histogram);
}
