namespace Tsdb.Query.Functions.Windows;

/// <summary>The properties of a range function other than its arithmetic.</summary>
/// <param name="KeepsName">True when results keep the metric name: they are samples of the series, not something derived.</param>
/// <param name="CounterPosition">The argument's position in the query if the function expects counters; otherwise null.</param>
/// <param name="Histograms">The histogram implementation.</param>
internal readonly record struct RangeFunctionTraits(bool KeepsName, string? CounterPosition, HistogramRangeFunction Histograms);
