using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Query;
using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;
using Tsdb.Rules.Templates;
using Tsdb.Rules.Yaml;
using Tsdb.Sql;

namespace Tsdb.Rules.Files;

/// <summary>Reads rule groups, and collects the first error of each rule and of each group. What it returns is incomplete if there are errors.</summary>
/// <param name="file">The name of the file, or the namespace.</param>
/// <param name="features">The enabled parts of PromQL.</param>
internal sealed class RuleFileReader(string file, QueryFeatures features)
{
    /// <summary>Mimir's key for <see cref="RuleGroup.IsAligned"/>.</summary>
    public const string AlignKey = "align_evaluation_time_on_interval";

    private readonly List<string> _errors = [];

    /// <summary>The errors, each with file, line and key.</summary>
    public IReadOnlyList<string> Errors => _errors;

    /// <summary>Reads a rule file.</summary>
    public IReadOnlyList<RuleGroup> ReadFile(string yaml, Action<string>? warn = null)
    {
        var names = new HashSet<string>();
        return Collect(() => YamlValue.Parse(yaml, file, warn).Map(root => Items(root["groups"], group => group.Map(map => Group(map, names))))) ?? [];
    }

    /// <summary>Reads a document that is a single group of a tenant, as the ruler API takes it: with the keys that Mimir adds.</summary>
    public RuleGroup? ReadGroup(string yaml, string tenant) => Collect(() => YamlValue.Parse(yaml, file).Map(map => map.Keys.Contains("groups")
        ? throw map.Self.Error("expected one group with the keys name and rules, not a whole rule file")
        : WithMimirKeys(Group(map, []), map, tenant)));

    private static RuleGroup WithMimirKeys(RuleGroup group, YamlMap map, string tenant)
    {
        TimeSpan? delay = map["evaluation_delay"].Duration() is { Ticks: > 0 } given ? given : null;
        return map["source_tenants"].Texts().Any(source => source != tenant) ? throw map["source_tenants"].Error("a rule can read only its own tenant")
            : map["remote_write"].List(item => item).Length > 0 ? throw map["remote_write"].Error("a group cannot have its own remote write")
            : delay is not null && group.QueryOffset > TimeSpan.Zero && delay != group.QueryOffset
                ? throw map["evaluation_delay"].Error("it is the former name of query_offset, which has another value")
            : group with { QueryOffset = delay ?? group.QueryOffset, IsAligned = map[AlignKey].Flag() ?? false, IsPosted = true };
    }

    private static string? DatabaseOf(YamlMap group) => (group["type"].Text(), group["db"].Text()) switch
    {
        ("sql", var name) => name is { Length: > 0 } ? name : SchemaNames.DefaultDatabase,
        (null or "prometheus", null) => null,
        (null or "prometheus", _) => throw group["db"].Error("only a group with type: sql has a database; in PromQL, select it with the label db"),
        _ => throw group["type"].Error("expected sql or prometheus"),
    };

    private static RuleText[] Texts(YamlValue map, bool areLabels, Func<YamlValue, string, Template?> parse) =>
    [
        .. map.Entries().OrderBy(entry => entry.Key, StringComparer.Ordinal).Select(entry =>
            entry.Key.Length == 0 || (areLabels && entry.Key == LabelNames.MetricName)
                ? throw entry.Value.Error($"invalid {(areLabels ? "label" : "annotation")} name \"{entry.Key}\"")
                : new RuleText(entry.Key, entry.Value.Text() ?? "", parse(entry.Value, entry.Value.Text() ?? ""))),
    ];

    private static Template? ParseTemplate(string alert, YamlValue value, string text)
    {
        try
        {
            return text.Contains("{{", StringComparison.Ordinal) ? Template.Parse($"__alert_{alert}", text) : null;
        }
        catch (TemplateException error)
        {
            throw value.Error(error.Message);
        }
    }

    // Prometheus does not check the templates in a group's labels: an invalid one expands to its error.
    private static RuleText Inherit(RuleText label, string alert)
    {
        try
        {
            return label.Text.Contains("{{", StringComparison.Ordinal) ? label with { Template = Template.Parse($"__alert_{alert}", label.Text) } : label;
        }
        catch (TemplateException error)
        {
            return label with { Text = $"<error expanding template: {error.Message}>" };
        }
    }

    private T? Collect<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (ConfigurationException error)
        {
            _errors.Add(error.Message);
            return null;
        }
    }

    // Prometheus skips null items.
    private T[] Items<T>(YamlValue list, Func<YamlValue, T> read)
        where T : class => [.. list.List(item => item.IsNull ? null : Collect(() => read(item))).OfType<T>()];

    private RuleGroup Group(YamlMap group, HashSet<string> names)
    {
        RuleText[] labels = Texts(group["labels"], areLabels: true, (_, _) => null);
        string? database = DatabaseOf(group);
        Rule[] rules = Items(group["rules"], rule => rule.Map(map => ReadRule(map, labels, database)));
        string name = group["name"].Text() is { Length: > 0 } text ? text : throw group["name"].Error("a group needs a name");
        if (!names.Add(name))
        {
            throw group["name"].Error($"the group \"{name}\" is repeated in the same file");
        }

        return new RuleGroup(file, name, rules, group.Self.Node)
        {
            Database = database,
            Interval = group["interval"].Duration() is { Ticks: > 0 } interval ? interval : null,
            QueryOffset = group["query_offset"].Duration(),
            Limit = (long?)group["limit"].Integer(long.MinValue, long.MaxValue) ?? 0,
        };
    }

    private Rule ReadRule(YamlMap rule, RuleText[] groupLabels, string? database)
    {
        (string record, string alert) = (rule["record"].Text() ?? "", rule["alert"].Text() ?? "");
        bool isAlerting = alert.Length > 0;
        if (isAlerting == record.Length > 0)
        {
            throw rule.Self.Error(isAlerting ? "only one of 'record' and 'alert' must be set" : "one of 'record' or 'alert' must be set");
        }

        if (record.AsSpan().ContainsAny('{', '}'))
        {
            throw rule["record"].Error("braces present in the recording rule name; should it be in expr?");
        }

        Template? Parse(YamlValue value, string text) => isAlerting ? ParseTemplate(alert, value, text) : null;
        IEnumerable<RuleText> labels = Texts(rule["labels"], areLabels: true, Parse).Concat(groupLabels.Select(one => isAlerting ? Inherit(one, alert) : one));
        string text = rule["expr"].Text() is { Length: > 0 } given ? given : throw rule["expr"].Error("field 'expr' must be set in rule");
        ChartCondition? chart = database is null || rule["chart"].IsNull
            ? ChartCondition.Read(rule["chart"], text)
            : throw rule["chart"].Error("a chart names its own language and database, so its group has no type");
        (string query, RuleInputs inputs) = chart is null ? ParseExpression(rule["expr"], text, isSql: database is not null, isAlerting) : (text, chart.Inputs);
        var result = new Rule
        {
            Name = isAlerting ? alert : record,
            IsAlerting = isAlerting,
            Query = query,
            Database = database,
            Inputs = inputs,
            Expression = text,
            Chart = chart,
            Labels = [.. labels.DistinctBy(label => label.Name).OrderBy(label => label.Name, StringComparer.Ordinal)],
            Annotations = Texts(rule["annotations"], areLabels: false, Parse),
            For = rule["for"].Duration() ?? default,
            KeepFiringFor = rule["keep_firing_for"].Duration() ?? default,
        };
        string? misplaced = result switch
        {
            { IsAlerting: true } => null,
            { Annotations.Count: > 0 } => "annotations",
            { Chart: not null } => "chart",
            { For.Ticks: > 0 } => "for",
            { KeepFiringFor.Ticks: > 0 } => "keep_firing_for",
            _ => null,
        };
        return misplaced is null ? result : throw rule[misplaced].Error($"invalid field '{misplaced}' in recording rule");
    }

    private (string Query, RuleInputs Inputs) ParseExpression(YamlValue value, string text, bool isSql, bool isAlerting)
    {
        try
        {
            if (isSql)
            {
                return (text.Trim(), RuleInputs.Of(QueryTimeUse.Of(text), isAlerting));
            }

            Expression expression = PromQlParser.Parse(text);
            QueryAnalyzer.Check(text, expression, features);
            return (ExpressionPrinter.Print(expression), RuleInputs.Of(expression));
        }
        catch (TsdbException error)
        {
            bool looksLikeSql = !isSql && text.Trim().Split() is [var first, _, ..] && first.ToUpperInvariant() is "SELECT" or "WITH";
            throw value.Error($"could not parse expression: {(looksLikeSql ? "it is not PromQL; for SQL, give the group type: sql" : error.Message)}");
        }
    }
}
