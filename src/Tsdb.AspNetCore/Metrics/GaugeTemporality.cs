using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using OpenTelemetry.Metrics;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>Makes the SDK release the tag sets that an observable gauge no longer reports, so that they do not count toward its limit.</summary>
/// <remarks>
/// The SDK does that only with delta temporality, which does not change a gauge's values. Its public preferences would also turn counters and histograms into
/// deltas, which a failed export would lose.
/// </remarks>
internal static class GaugeTemporality
{
    public static void Apply(MetricReader reader)
    {
        try
        {
            TemporalityFunc(reader) = instrument =>
                instrument.GetGenericTypeDefinition() == typeof(ObservableGauge<>) ? AggregationTemporality.Delta : AggregationTemporality.Cumulative;
        }
        catch (MissingFieldException)
        {
            // With another version of the SDK, gauges keep their tag sets, and the exporter logs when they reach the limit.
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "temporalityFunc")]
    private static extern ref Func<Type, AggregationTemporality> TemporalityFunc(MetricReader reader);
}
