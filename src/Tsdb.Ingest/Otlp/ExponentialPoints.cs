using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;

namespace Tsdb.Ingest.Otlp;

/// <summary>Converts exponential histogram points to native histograms. Not thread-safe; reused.</summary>
/// <param name="points">Receives the points.</param>
internal sealed class ExponentialPoints(PointSink points)
{
    private readonly ExponentialPointMessage _message = new();

    /// <summary>Adds a point; returns false if it is malformed.</summary>
    public bool TryTake(in MetricContext context, ReadOnlySpan<byte> message)
    {
        PointFields point = default;
        if (!_message.TryRead(message, ref point, out SeriesFault fault, out IntegerHistogram? histogram))
        {
            return false;
        }

        if (histogram is not null)
        {
            return points.TryTake(context, point, ExponentialPointMessage.AttributeTag, histogram);
        }

        points.Reject(context, point, ExponentialPointMessage.AttributeTag, fault);
        return true;
    }
}
