using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>Reads the samples and histograms of a series into the sink. The two protocol versions differ only in their tags. Not thread-safe.</summary>
/// <param name="sink">Receives the samples.</param>
/// <param name="sampleTag">The field of a sample.</param>
/// <param name="histogramTag">The field of a histogram.</param>
internal readonly struct SeriesSampleReader(SampleSink sink, uint sampleTag, uint histogramTag)
{
    private readonly SampleSink _sink = sink;
    private readonly uint _sampleTag = sampleTag;
    private readonly uint _histogramTag = histogramTag;
    private readonly HistogramMessage _histogram = new();

    /// <summary>Counts the samples of a series and finds the range of their timestamps up to a horizon; false when it is malformed.</summary>
    public bool TryMeasure(ReadOnlySpan<byte> series, int exemplars, long horizonMs, out SeriesContent content)
    {
        (int samples, int histograms, long oldestMs, long newestMs) = (0, 0, long.MaxValue, long.MinValue);
        var reader = new ProtobufReader(series);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            long timestampMs = long.MaxValue;
            isRead = reader.TryReadTag(out uint tag);
            if (isRead && tag == _sampleTag)
            {
                isRead = reader.TryReadBytes(out ReadOnlySpan<byte> sample) && SampleMessage.TryRead(sample, out timestampMs, out _, out _);
                samples++;
            }
            else if (isRead && tag == _histogramTag)
            {
                isRead = reader.TryReadBytes(out ReadOnlySpan<byte> histogram) && _histogram.TryRead(histogram);
                (timestampMs, histograms) = (_histogram.TimestampMs, histograms + 1);
            }
            else
            {
                isRead = isRead && reader.TrySkip(tag);
            }

            if (timestampMs <= horizonMs)
            {
                (oldestMs, newestMs) = (Math.Min(oldestMs, timestampMs), Math.Max(newestMs, timestampMs));
            }
        }

        content = new SeriesContent(samples + histograms, histograms, exemplars, oldestMs, newestMs);
        return isRead;
    }

    /// <summary>Reads all of a series, or of a part of one, within the terms of its HA replica if it has one; false when it is malformed.</summary>
    public bool TryTakeAll<TLabels>(ReadOnlySpan<byte> series, SeriesHandle handle, scoped TLabels labels, HaReplica? replica)
        where TLabels : struct, ISeriesLabels, allows ref struct
    {
        var reader = new ProtobufReader(series);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag);
            if (isRead && tag == _sampleTag)
            {
                isRead = reader.TryReadBytes(out ReadOnlySpan<byte> sample) && TryTakeSample(sample, handle, labels, replica);
            }
            else if (isRead && tag == _histogramTag)
            {
                isRead = reader.TryReadBytes(out ReadOnlySpan<byte> histogram) && TryTakeHistogram(histogram, handle, labels, replica);
            }
            else
            {
                isRead = isRead && reader.TrySkip(tag);
            }

            _sink.AppendIfLarge(); // one series can hold 16 million samples of two bytes each
        }

        return isRead;
    }

    /// <summary>Reads one sample; false when it is malformed.</summary>
    public bool TryTakeSample<TLabels>(ReadOnlySpan<byte> sample, SeriesHandle handle, scoped TLabels labels, HaReplica? replica)
        where TLabels : struct, ISeriesLabels, allows ref struct
    {
        if (!SampleMessage.TryRead(sample, out long timestampMs, out double value, out long startMs))
        {
            return false;
        }

        if (replica?.Owns(timestampMs) == false)
        {
            _sink.Tally.SamplesDeduplicated++;
            return true;
        }

        SeriesFault fault = _sink.Add(handle, timestampMs, value);
        if (fault != SeriesFault.None)
        {
            _sink.Reject(labels, fault, samples: 1);
        }
        else if (startMs != 0 && !StalenessMarker.Is(value) && replica?.Owns(startMs) != false)
        {
            _sink.AddStart(handle, startMs, timestampMs);
        }

        return true;
    }

    private bool TryTakeHistogram<TLabels>(ReadOnlySpan<byte> histogram, SeriesHandle handle, scoped TLabels labels, HaReplica? replica)
        where TLabels : struct, ISeriesLabels, allows ref struct
    {
        if (!_histogram.TryRead(histogram))
        {
            return false;
        }

        if (replica?.Owns(_histogram.TimestampMs) == false)
        {
            _sink.Tally.SamplesDeduplicated++;
            _sink.Tally.HistogramsDiscarded++;
            return true;
        }

        SeriesFault fault = _sink.CheckTime(_histogram.TimestampMs);
        if (fault == SeriesFault.None)
        {
            fault = _histogram.Build(out NativeHistogram? built);
            if (built is not null)
            {
                _sink.Add(handle, _histogram.TimestampMs, built);
                if (!StalenessMarker.Is(built.Sum) && replica?.Owns(_histogram.StartMs) != false)
                {
                    _sink.AddStart(handle, _histogram.StartMs, _histogram.TimestampMs, built);
                }
            }
        }

        if (fault != SeriesFault.None)
        {
            _sink.Reject(labels, fault, samples: 1);
        }

        return true;
    }
}
