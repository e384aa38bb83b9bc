using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.Rates;

/// <summary>Prefix counts of an event, so that any range costs one subtraction. Not thread-safe.</summary>
internal sealed class EventCounts<TEvent>
    where TEvent : struct, ISampleEvent
{
    private readonly SeriesScratch<int> _counts = new(); // up to each sample

    /// <summary>Computes the prefix counts of a series.</summary>
    public void Load(in SampleWindow series, QueryBudget budget)
    {
        Span<int> counts = _counts.Of(series.Values.Length, budget);
        int count = 0;
        counts[0] = 0;
        for (int i = 1; i < counts.Length; i++)
        {
            count += TEvent.Happened(series, i) ? 1 : 0;
            counts[i] = count;
        }
    }

    /// <summary>The number of events between two samples.</summary>
    public int Between(int first, int last) => _counts.Items[last] - _counts.Items[first];
}
