using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.Rates;

/// <summary>A decrease in value.</summary>
internal readonly struct CounterReset : ISampleEvent
{
    /// <inheritdoc/>
    public static bool Happened(in SampleWindow series, int index) => series.IsReset(index);
}
