using System.Globalization;
using Tsdb.Model.Time;
using Tsdb.Rules.Yaml;

namespace Tsdb.Rules.Files;

/// <summary>Prints a group as it is evaluated: each rule has the labels of the group as well.</summary>
internal static class RuleGroupWriter
{
    /// <summary>Returns the group as a YAML document.</summary>
    /// <param name="group">The group.</param>
    /// <param name="expressionOf">Chooses the form of a rule's expression.</param>
    public static string Write(RuleGroup group, Func<Rule, string> expressionOf) => YamlWriter.Write(Map(
        ("name", Text(group.Name)),
        ("type", group.Database is null ? null : Plain("sql")),
        ("db", group.Database is null ? null : Text(group.Database)),
        ("interval", Duration(group.Interval)),
        ("query_offset", Duration(group.QueryOffset)),
        ("limit", group.Limit > 0 ? Plain(group.Limit.ToString(CultureInfo.InvariantCulture)) : null),
        (RuleFileReader.AlignKey, group.IsAligned ? Plain("true") : null),
        ("rules", new YamlNode(0) { Items = [.. group.Rules.Select(rule => Describe(rule, expressionOf(rule)))] })));

    private static YamlNode Describe(Rule rule, string expression) => Map(
        (rule.IsAlerting ? "alert" : "record", Text(rule.Name)),
        ("expr", Text(expression)),
        ("chart", rule.Chart is { } chart ? Map([.. chart.Written.Select(entry => (entry.Key, (YamlNode?)Text(entry.Value)))]) : null),
        ("for", rule.For > TimeSpan.Zero ? Duration(rule.For) : null),
        ("keep_firing_for", rule.KeepFiringFor > TimeSpan.Zero ? Duration(rule.KeepFiringFor) : null),
        ("labels", Texts(rule.Labels)),
        ("annotations", Texts(rule.Annotations)));

    private static YamlNode Map(params (string Key, YamlNode? Value)[] entries) =>
        new(0) { Entries = [.. entries.Where(entry => entry.Value is not null).Select(entry => (Plain(entry.Key), entry.Value!))] };

    private static YamlNode? Texts(IReadOnlyList<RuleText> texts) =>
        texts.Count == 0 ? null : new YamlNode(0) { Entries = [.. texts.Select(text => (Text(text.Name), Text(text.Text)))] };

    private static YamlNode? Duration(TimeSpan? duration) => duration is { } given ? Plain(PrometheusDuration.Format(given)) : null;

    private static YamlNode Text(string text) => new(0) { Text = text };

    private static YamlNode Plain(string text) => new(0) { Text = text, IsPlain = true };
}
