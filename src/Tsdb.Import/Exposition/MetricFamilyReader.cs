using System.Buffers;
using System.Buffers.Text;
using System.Text;
using Tsdb.Ingest.Protobuf;
using Tsdb.Model.Metadata;

namespace Tsdb.Import.Exposition;

/// <summary>Reads length-delimited io.prometheus.client.MetricFamily messages. A subclass visits their families and samples. Single use.</summary>
/// <remarks>The field numbers are those of https://github.com/prometheus/client_model/blob/master/io/prometheus/client/metrics.proto.</remarks>
internal abstract class MetricFamilyReader
{
    private const int CounterField = 3, SummaryField = 4, HistogramField = 7;

    // By the value of the family's type: the field of a metric that has its value.
    private static readonly (MetricType Type, int Field)[] Kinds =
    [
        (MetricType.Counter, CounterField), (MetricType.Gauge, 2), (MetricType.Summary, SummaryField), (MetricType.Unknown, 5),
        (MetricType.Histogram, HistogramField), (MetricType.GaugeHistogram, HistogramField),
    ];

    private readonly ArrayBufferWriter<byte> _labels = new();
    private readonly ArrayBufferWriter<byte> _series = new();

    /// <summary>The name of the current family.</summary>
    protected byte[] Family { get; private set; } = [];

    protected MetricType Type { get; private set; }

    /// <summary>The time of the current metric; null if it has none.</summary>
    protected long? TimestampMs { get; private set; }

    /// <summary>Visits a body. A <see cref="FormatException"/> becomes the exception of <see cref="Reject"/>.</summary>
    public void Read(ReadOnlySpan<byte> body)
    {
        try
        {
            for (var reader = new ProtobufReader(body); !reader.IsAtEnd;)
            {
                ReadFamily(reader.TryReadBytes(out ReadOnlySpan<byte> family) ? family : throw ProtobufFields.Malformed());
            }
        }
        catch (FormatException error)
        {
            string family = Encoding.UTF8.GetString(Family.AsSpan(0, Math.Min(Family.Length, 200)));
            throw Reject($"{error.Message}{(family.Length > 0 ? $" (at or after the family {family})" : "")}");
        }
    }

    protected abstract Exception Reject(string reason);

    /// <summary>Begins a family. If the number of its type is not defined, it is passed, and <see cref="Type"/> is unknown.</summary>
    protected abstract void BeginFamily(ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit, ulong? undefinedType);

    protected virtual void EndFamily()
    {
    }

    /// <summary>Visits the message of a counter, summary or histogram. Its start time, if any, is the Timestamp in the given field.</summary>
    protected virtual void VisitStart(ReadOnlySpan<byte> message, int startField)
    {
    }

    /// <summary>Visits a Histogram message. Returns true to visit its classic series too.</summary>
    protected abstract bool VisitHistogram(ReadOnlySpan<byte> message);

    /// <summary>Visits a float sample. Its exemplar, if any, is a field of the given message.</summary>
    protected abstract void VisitSample(ReadOnlySpan<byte> series, double value, ReadOnlySpan<byte> message = default, int exemplarField = 0);

    /// <summary>Returns a series of the current metric as the text format has it. Valid until the next call.</summary>
    protected ReadOnlySpan<byte> SeriesOf(ReadOnlySpan<byte> suffix, ReadOnlySpan<byte> boundLabel = default, double bound = 0)
    {
        _series.ResetWrittenCount();
        _series.Write("{\""u8);
        WriteEscaped(_series, Family);
        _series.Write(suffix);
        _series.Write("\""u8);
        _series.Write(_labels.WrittenSpan);
        if (!boundLabel.IsEmpty)
        {
            Span<byte> text = stackalloc byte[32];
            Utf8Formatter.TryFormat(bound, text, out int length);
            bool isNormalizedLater = Type is MetricType.Histogram or MetricType.Summary; // by the label parser, and only for a new series
            _series.Write([(byte)',', .. boundLabel, .. "=\""u8, .. isNormalizedLater ? text[..length] : ExpositionText.NormalizeBound(text[..length])]);
            _series.Write("\""u8);
        }

        _series.Write("}"u8);
        return _series.WrittenSpan;
    }

    private static void WriteEscaped(ArrayBufferWriter<byte> into, ReadOnlySpan<byte> text)
    {
        for (int at; (at = text.IndexOfAny((byte)'"', (byte)'\\', (byte)'\n')) >= 0; text = text[(at + 1)..])
        {
            into.Write(text[..at]);
            into.Write([(byte)'\\', text[at] == '\n' ? (byte)'n' : text[at]]);
        }

        into.Write(text);
    }

    // Field 1 is the count as an integer, and 4 as a double.
    private static double CountOf(ReadOnlySpan<byte> message) =>
        ProtobufFields.Find(message, 4).Double is > 0 and double count ? count : ProtobufFields.Find(message, 1).Integer;

    private void ReadFamily(ReadOnlySpan<byte> family)
    {
        Family = ProtobufFields.Find(family, 1).Bytes.ToArray();
        ulong kind = ProtobufFields.Find(family, 3).Integer;
        (Type, int declaredField) = kind < (ulong)Kinds.Length ? Kinds[kind] : (MetricType.Unknown, 0);
        BeginFamily(ProtobufFields.Find(family, 2).Bytes, ProtobufFields.Find(family, 5).Bytes, declaredField == 0 ? kind : null);
        for (var field = new ProtobufFields(family); field.MoveNext();)
        {
            if (field.Number == 4)
            {
                ReadMetric(field.Bytes, declaredField);
            }
        }

        EndFamily();
    }

    // A family that omits its type reads as a counter, so a value of another type is used if the declared one is missing.
    private void ReadMetric(ReadOnlySpan<byte> metric, int declaredField)
    {
        ProtobufFields value = default;
        TimestampMs = null;
        _labels.ResetWrittenCount();
        for (var field = new ProtobufFields(metric); field.MoveNext();)
        {
            value = field.Number == declaredField || (value.Number == 0 && field.Number is (>= 2 and <= 5) or HistogramField) ? field : value;
            TimestampMs = field is { Number: 6, Integer: not 0 } ? (long)field.Integer : TimestampMs;
            if (field.Number == 1)
            {
                _labels.Write(",\""u8);
                WriteEscaped(_labels, ProtobufFields.Find(field.Bytes, 1).Bytes);
                _labels.Write("\"=\""u8);
                WriteEscaped(_labels, ProtobufFields.Find(field.Bytes, 2).Bytes);
                _labels.Write("\""u8);
            }
        }

        int kind = value.Number == 0 ? declaredField : value.Number;
        if (kind == declaredField && Type is MetricType.Counter or MetricType.Summary or MetricType.Histogram)
        {
            VisitStart(value.Bytes, kind switch { CounterField => 3, SummaryField => 4, _ => 15 });
        }

        if (kind is not (SummaryField or HistogramField))
        {
            VisitSample(SeriesOf([]), ProtobufFields.Find(value.Bytes, 1).Double, kind == CounterField ? value.Bytes : [], exemplarField: 2);
        }
        else if (kind == SummaryField || VisitHistogram(value.Bytes))
        {
            ReadParts(value.Bytes, isSummary: kind == SummaryField);
        }
    }

    // Field 2 is the sum. Field 3 is a quantile (1 rank, 2 value) or a bucket (2 upper bound, 3 exemplar).
    private void ReadParts(ReadOnlySpan<byte> message, bool isSummary)
    {
        double count = isSummary ? ProtobufFields.Find(message, 1).Integer : CountOf(message);
        VisitSample(SeriesOf("_count"u8), count);
        VisitSample(SeriesOf("_sum"u8), ProtobufFields.Find(message, 2).Double);
        bool hasInfinity = false;
        for (var field = new ProtobufFields(message); field.MoveNext();)
        {
            if (field.Number == 3 && isSummary)
            {
                VisitSample(SeriesOf([], "quantile"u8, ProtobufFields.Find(field.Bytes, 1).Double), ProtobufFields.Find(field.Bytes, 2).Double);
            }
            else if (field.Number == 3)
            {
                double bound = ProtobufFields.Find(field.Bytes, 2).Double;
                hasInfinity |= double.IsPositiveInfinity(bound);
                VisitSample(SeriesOf("_bucket"u8, "le"u8, bound), CountOf(field.Bytes), field.Bytes, exemplarField: 3);
            }
        }

        if (!isSummary && !hasInfinity)
        {
            VisitSample(SeriesOf("_bucket"u8, "le"u8, double.PositiveInfinity), count);
        }
    }
}
