using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Rates;

/// <summary><c>changes</c> and <c>resets</c>: counts the events between the samples of a window.</summary>
internal sealed class EventCountFunction<TEvent> : RangeFunction
    where TEvent : struct, ISampleEvent
{
    private readonly EventCounts<TEvent> _counts = new();

    /// <inheritdoc/>
    public override void Evaluate(RangeSeries series, WindowGrid windows, in ScalarArguments parameters, SeriesColumn output)
    {
        _counts.Load(SampleWindow.Over(series.Samples), series.Budget);
        ReadOnlySpan<int> first = series.Bounds.First;
        ReadOnlySpan<int> end = series.Bounds.End;
        for (int step = series.Bounds.Steps.First; step < series.Bounds.Steps.End; step++)
        {
            if (first[step] < end[step])
            {
                output.Set(step, _counts.Between(first[step], end[step] - 1));
            }
        }
    }
}
