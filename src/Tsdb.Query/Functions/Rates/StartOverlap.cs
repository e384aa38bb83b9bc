using Tsdb.Query.Functions.Windows;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Rates;

/// <summary>A sample's start timestamp precedes the previous sample but differs from that sample's start timestamp.</summary>
internal readonly struct StartOverlap : ISampleEvent
{
    /// <inheritdoc/>
    public static bool Happened(in SampleWindow series, int index) =>
        StartTimestamps.Overlaps(series.StartTimestampsNs[index - 1], series.TimestampsNs[index - 1], series.StartTimestampsNs[index]);
}
