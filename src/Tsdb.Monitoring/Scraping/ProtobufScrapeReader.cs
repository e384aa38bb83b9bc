using Tsdb.Import.Exposition;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Metadata;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Configuration;

namespace Tsdb.Monitoring.Scraping;

/// <summary>Applies a job's settings to a protobuf scrape, and reads its native histograms and exemplars. Single use.</summary>
/// <param name="job">The job.</param>
/// <param name="samples">Receives the samples.</param>
/// <param name="families">Receives the metadata.</param>
/// <param name="maxTextBytes">The limit on all series texts, each of which repeats its metric's name and labels.</param>
internal sealed class ProtobufScrapeReader(ScrapeConfig job, ScrapedSamples samples, TargetMetadata families, long maxTextBytes) : MetricFamilyReader
{
    private readonly ExemplarLabels _exemplar = new();
    private readonly ClassicHistograms _converter = new(job, samples);
    private long _textBytes;
    private bool _converts;

    protected override Exception Reject(string reason) => new ScrapeException(reason);

    protected override void BeginFamily(ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit, ulong? undefinedType)
    {
        families.Add(Family, undefinedType is null ? Type : throw new FormatException($"unknown metric type {undefinedType}"), help, unit);
        _converts = false;
    }

    protected override void EndFamily() => _converter.Flush();

    protected override void VisitStart(ReadOnlySpan<byte> message, int startField)
    {
        if (samples.Starts is { } starts && ProtobufFields.Find(message, startField).Bytes is { IsEmpty: false } time)
        {
            long timestampNs = job.HonorsTimestamps && TimestampMs is { } ownMs ? Timestamps.FromMilliseconds(ownMs) : samples.TimestampNs;
            starts.HasWholeCounterNames = true;
            starts.Add(SeriesOf(MetadataLine.Created), MillisecondsOf(time), timestampNs);
        }
    }

    protected override bool VisitHistogram(ReadOnlySpan<byte> message)
    {
        ScrapedHistogram? native = job.Settings.ScrapesNativeHistograms ? ReadNative(message) : null;
        _converts = native is null && job.Settings.ConvertsClassicHistograms && Type == MetricType.Histogram;
        if (native is null)
        {
            return true;
        }

        native.IsGauge = Type == MetricType.GaugeHistogram;
        Add(SeriesOf([]), 0, native.Build(job), message, exemplarField: 16);
        return job.Settings.AlwaysScrapesClassicHistograms && ProtobufFields.Find(message, 3).Number != 0;
    }

    protected override void VisitSample(ReadOnlySpan<byte> series, double value, ReadOnlySpan<byte> message = default, int exemplarField = 0) =>
        Add(series, value, histogram: null, message, exemplarField);

    // A Timestamp has seconds in field 1 and nanoseconds in 2.
    private static long MillisecondsOf(ReadOnlySpan<byte> time) =>
        ((long)ProtobufFields.Find(time, 1).Integer * 1000) + ((long)ProtobufFields.Find(time, 2).Integer / 1_000_000);

    private static void ReadBuckets(List<(long Offset, long Length)> spans, List<double> counts, bool areDeltas, List<(long, double)> into)
    {
        if (spans.Sum(span => span.Length) != counts.Count || spans.Skip(1).Any(span => span.Offset < 0))
        {
            throw new FormatException("the spans of a histogram do not match its buckets");
        }

        (long index, double count) = (0, 0);
        foreach ((long offset, long length) in spans)
        {
            index += offset;
            for (long end = index + length; index < end; index++)
            {
                count = counts[into.Count] + (areDeltas ? count : 0);
                into.Add((index, count));
            }
        }
    }

    // Null unless the histogram has a native part.
    private static ScrapedHistogram? ReadNative(ReadOnlySpan<byte> message)
    {
        var histogram = new ScrapedHistogram();
        (List<(long, long)> negativeSpans, List<(long, long)> positiveSpans, List<double> negative, List<double> positive) = ([], [], [], []);
        for (var field = new ProtobufFields(message); field.MoveNext();)
        {
            histogram.IsFloat |= field.Number is 11 or 14 || (field.Number is 4 or 8 && field.Double > 0);
            switch (field.Number)
            {
                case 1 or 4: histogram.Count = Math.Max(histogram.Count, field.Number == 1 ? field.Integer : field.Double); break;
                case 7 or 8: histogram.ZeroCount = Math.Max(histogram.ZeroCount, field.Number == 7 ? field.Integer : field.Double); break;
                case 2: histogram.Sum = field.Double; break;
                case 5: histogram.Schema = (int)field.Signed; break;
                case 6: histogram.ZeroThreshold = field.Double; break;
                case 9 or 12:
                    (field.Number == 9 ? negativeSpans : positiveSpans).Add(
                        ((int)ProtobufFields.Find(field.Bytes, 1).Signed, (uint)ProtobufFields.Find(field.Bytes, 2).Integer));
                    break;
                case 10 or 11: field.AddTo(negative, isDouble: field.Number == 11); break;
                case 13 or 14: field.AddTo(positive, isDouble: field.Number == 14); break;
            }
        }

        ReadBuckets(negativeSpans, negative, areDeltas: !histogram.IsFloat, histogram.Negative);
        ReadBuckets(positiveSpans, positive, areDeltas: !histogram.IsFloat, histogram.Positive);
        return negativeSpans.Count + positiveSpans.Count == 0 && histogram is { ZeroThreshold: 0, ZeroCount: 0 } ? null
            : histogram.Schema == NativeHistogram.CustomBucketsSchema ? throw new FormatException("the histogram has custom buckets without bounds")
            : histogram;
    }

    private void Add(ReadOnlySpan<byte> series, double value, NativeHistogram? histogram, ReadOnlySpan<byte> message, int exemplarField)
    {
        if ((_textBytes += series.Length) > maxTextBytes)
        {
            throw new ScrapeException($"body size limit exceeded: the series would take more than {maxTextBytes} bytes as text", "body_size_limit");
        }

        long? timestampNs = TimestampMs is { } timestampMs ? Timestamps.FromMilliseconds(timestampMs) : null;
        bool isReplaced = _converts && _converter.Add(Family, series, timestampNs, value) && !job.Settings.AlwaysScrapesClassicHistograms;
        if (!isReplaced && samples.Add(samples.EntryOf(series, isStrict: false, Type), timestampNs, value, histogram))
        {
            AddExemplars(message, exemplarField);
        }
    }

    // An exemplar has labels in field 1, its value in 2, and its time in 3.
    private void AddExemplars(ReadOnlySpan<byte> message, int number)
    {
        for (var exemplar = new ProtobufFields(message); exemplar.MoveNext();)
        {
            _exemplar.Begin();
            for (var field = new ProtobufFields(exemplar.Number == number ? exemplar.Bytes : []); field.MoveNext();)
            {
                if (field.Number == 1)
                {
                    _exemplar.Add(ProtobufFields.Find(field.Bytes, 1).Bytes, ProtobufFields.Find(field.Bytes, 2).Bytes);
                }
            }

            if (exemplar.Number == number && _exemplar.TryFinish(out ReadOnlySpan<byte> labels))
            {
                ReadOnlySpan<byte> time = ProtobufFields.Find(exemplar.Bytes, 3).Bytes;
                long timestampMs = MillisecondsOf(time);
                samples.AddExemplar(labels, time.IsEmpty ? null : Timestamps.FromMilliseconds(timestampMs), ProtobufFields.Find(exemplar.Bytes, 2).Double);
            }
        }
    }
}
