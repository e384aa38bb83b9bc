using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;

namespace Tsdb.Embedded;

/// <summary>One series and its samples, as <see cref="TimeSeriesDatabase.SelectAsync"/> returns it.</summary>
/// <param name="Labels">The labels, including the metric name.</param>
/// <param name="Samples">The float samples in the requested range, in ascending time order. Owned by the caller.</param>
public sealed record Series(LabelSet Labels, IReadOnlyList<Sample> Samples)
{
    /// <summary>The native histograms in the requested range, in ascending time order; usually empty. Owned by the caller.</summary>
    public IReadOnlyList<HistogramSample> Histograms { get; init; } = [];

    /// <summary>Formats the labels and the first samples.</summary>
    public override string ToString() =>
        $"{Labels} {ResultText.List(Samples)}{(Histograms.Count > 0 ? $"{(Samples.Count > 0 ? " and " : "")}{Histograms.Count} histograms" : "")}";
}
