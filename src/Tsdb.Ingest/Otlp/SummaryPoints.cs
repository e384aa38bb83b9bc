using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Text;

namespace Tsdb.Ingest.Otlp;

/// <summary>Reads the message SummaryDataPoint into a series for each quantile, the count and the sum. Not thread-safe; reused.</summary>
/// <remarks>
/// Fields: 2 start, 3 time, 4 count, 5 sum, 6 quantiles (each 1 quantile, 2 value), 7 attributes, 8 flags. Only legacy clients send summaries, so their series
/// are not cached.
/// </remarks>
/// <param name="points">Receives the points.</param>
internal sealed class SummaryPoints(PointSink points)
{
    private const uint Fixed64 = 1;
    private const uint LengthDelimited = 2;

    private const uint CountTag = (4 << 3) | Fixed64;
    private const uint SumTag = (5 << 3) | Fixed64;
    private const uint QuantileTag = (6 << 3) | LengthDelimited;
    private const uint AttributeTag = (7 << 3) | LengthDelimited;
    private const uint FlagsTag = 8 << 3;

    private readonly ScatteredField _attributes = new();
    private readonly List<(double Quantile, double Value)> _quantiles = [];
    private readonly List<SeriesHandle> _series = [];
    private readonly List<double> _values = [];

    /// <summary>Adds a point; returns false if it is malformed.</summary>
    public bool TryTake(in MetricContext context, ReadOnlySpan<byte> message)
    {
        PointFields point = default;
        if (!TryRead(message, ref point, out ulong count, out double sum)
            || !points.Creator.TryBegin(context, point.Attributes, AttributeTag))
        {
            return false;
        }

        _series.Clear();
        _values.Clear();
        SeriesFault fault = _quantiles.Count > OtlpLimits.MaxQuantiles ? SeriesFault.TooManyQuantiles : Add("_count"u8, quantile: null, count);
        fault = fault == SeriesFault.None ? Add("_sum"u8, quantile: null, sum) : fault;
        foreach ((double quantile, double value) in _quantiles)
        {
            fault = fault == SeriesFault.None ? Add([], quantile, value) : fault;
        }

        if (fault != SeriesFault.None)
        {
            points.Reject(context, point, AttributeTag, fault);
            return true;
        }

        double[] values = [.. _values];
        if (point.IsStale)
        {
            values.AsSpan().Fill(StalenessMarker.Value);
        }

        SeriesHandle[] series = [.. _series];
        points.RememberSeries(context, point, context.Node, series);
        return points.TryTake(context, point, AttributeTag, series, values, bounds: []);
    }

    private SeriesFault Add(ReadOnlySpan<byte> suffix, double? quantile, double value)
    {
        string text = quantile is { } known ? DoubleText.Plain(known) : "";
        SeriesFault fault = points.Creator.Resolve(suffix, quantile is null ? [] : "quantile"u8, text, out SeriesHandle series);
        _series.Add(series);
        _values.Add(value);
        return fault;
    }

    private bool TryRead(ReadOnlySpan<byte> message, scoped ref PointFields point, out ulong count, out double sum)
    {
        count = 0;
        sum = 0;
        _quantiles.Clear();
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            int start = reader.Position;
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                PointFields.StartTag => reader.TryReadFixed64(out point.StartNs),
                PointFields.TimeTag => reader.TryReadFixed64(out point.TimeNs),
                CountTag => reader.TryReadFixed64(out count),
                SumTag => reader.TryReadDouble(out sum),
                QuantileTag => reader.TryReadBytes(out ReadOnlySpan<byte> quantile) && TryReadQuantile(quantile),
                AttributeTag => point.TryReadAttributes(ref reader, message, start, tag, _attributes),
                FlagsTag => point.TryReadFlags(ref reader, tag),
                _ => reader.TrySkip(tag),
            };
        }

        return isRead;
    }

    private bool TryReadQuantile(ReadOnlySpan<byte> message)
    {
        const uint quantileTag = (1 << 3) | Fixed64;
        const uint valueTag = (2 << 3) | Fixed64;
        double quantile = 0, value = 0;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                quantileTag => reader.TryReadDouble(out quantile),
                valueTag => reader.TryReadDouble(out value),
                _ => reader.TrySkip(tag),
            };
        }

        if (_quantiles.Count <= OtlpLimits.MaxQuantiles)
        {
            _quantiles.Add((quantile, value)); // one over the limit is enough to reject the point
        }

        return isRead;
    }
}
