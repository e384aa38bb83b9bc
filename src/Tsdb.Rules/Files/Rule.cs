using Tsdb.Model.Labels;
using Tsdb.Rules.Templates;

namespace Tsdb.Rules.Files;

/// <summary>A validated recording or alerting rule. Immutable.</summary>
internal sealed class Rule
{
    /// <summary>The name of the recorded metric, or of the alert.</summary>
    public required string Name { get; init; }

    public required bool IsAlerting { get; init; }

    /// <summary>The expression in canonical form. SQL has none, and is as written.</summary>
    public required string Query { get; init; }

    /// <summary>The expression as written, which is what is evaluated.</summary>
    public required string Expression { get; init; }

    /// <summary>The database of an expression in SQL; null for PromQL.</summary>
    public string? Database { get; init; }

    /// <summary>Set if the expression is the query of a chart, in any language and with its macros.</summary>
    public ChartCondition? Chart { get; init; }

    public required RuleInputs Inputs { get; init; }

    /// <summary>The labels of its group, overridden by its own, sorted by name.</summary>
    public required IReadOnlyList<RuleText> Labels { get; init; }

    /// <summary>The annotations, sorted by name.</summary>
    public required IReadOnlyList<RuleText> Annotations { get; init; }

    public TimeSpan For { get; init; }

    public TimeSpan KeepFiringFor { get; init; }

    /// <summary>Its kind, name and labels. A rule with the same identity inherits its state on a reload.</summary>
    public string Identity => field ??= $"{IsAlerting}\0{Name}{string.Concat(Labels.Select(label => $"\0{label.Name}\0{label.Text}"))}";

    /// <summary>The path and query of the page that shows its result. The links of its alerts end with it.</summary>
    public string Link => field ??= Chart is not null ? $"/?page=alerts&match={GoText.EscapeQuery(Name)}&rule={Chart.Fingerprint}"
        : Database is null ? TemplateFunctions.TableLink(Query)
        : $"/?query={GoText.EscapeQuery(Query)}&view=table&sql=1&db={GoText.EscapeQuery(Database)}";

    private LabelOverrides Overrides => field ??= new([(LabelNames.MetricName, Name), .. Labels.Select(label => (label.Name, label.Text))]);

    /// <summary>Returns the series in which a recording rule stores a sample of its result.</summary>
    public LabelSet RecordedSeries(LabelSet sample, LabelSetBuilder scratch) => Overrides.Apply(sample, scratch);
}
