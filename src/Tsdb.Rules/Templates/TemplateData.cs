using Tsdb.Model.Labels;

namespace Tsdb.Rules.Templates;

/// <summary>What a template of an alert can refer to.</summary>
/// <param name="Labels"><c>$labels</c>: those of the sample, with its metric name.</param>
/// <param name="Value"><c>$value</c>: a <see cref="double"/> or a <see cref="Model.Histograms.NativeHistogram"/>.</param>
/// <param name="ExternalLabels"><c>$externalLabels</c>.</param>
/// <param name="ExternalUrl"><c>$externalURL</c>.</param>
/// <param name="TimestampMs">The time of the evaluation, for <c>now</c>.</param>
/// <param name="Query">Evaluates an instant query at that time; a scalar is a sample without labels. Its lasting errors become execution errors.</param>
internal sealed record TemplateData(
    LabelSet Labels, object Value, LabelSet ExternalLabels, string ExternalUrl, long TimestampMs,
    Func<string, CancellationToken, IReadOnlyList<TemplateSample>> Query)
{
    /// <summary>Called about once a millisecond. It may block, or throw to abort the expansion.</summary>
    public Action? GiveWay { get; init; }

    /// <summary>The value of <c>.</c> and <c>$</c>; null for this record.</summary>
    public object? Root { get; init; }

    /// <summary>Calls a method of a value of <see cref="Root"/> by its name, with arguments. Returns null if there is no such method.</summary>
    public Func<object?, string, object?[], object?>? Methods { get; init; }

    /// <summary>Applied to all that actions print.</summary>
    public Func<string, string> Escape { get; init; } = static text => text;
}
