using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Ingest.Importing.Exposition;

/// <summary>
/// Converts protobuf metrics, as pushed by Go clients, to the equivalent Prometheus text format. The body is fully buffered, so this suits only the metrics of
/// one program.
/// </summary>
/// <remarks>
/// The body is a sequence of length-delimited io.prometheus.client.MetricFamily messages: 1 name, 2 help, 3 type, 4 metric. Metric: 1 label, 2 gauge, 3
/// counter, 4 summary, 5 untyped, 6 time in milliseconds, 7 histogram.
/// </remarks>
/// <param name="reserveMemory">Called as the text grows.</param>
internal sealed class FamilyMessages(Action<long>? reserveMemory)
{
    private const int MaxBytes = 32 << 20;
    private const int MaxCharacters = 64 << 20; // of the text, which repeats a name and its labels for each sample
    private const int SummaryField = 4;
    private const int HistogramField = 7;

    private static readonly string[] Types = ["counter", "gauge", "summary", "untyped", "histogram", "gaugehistogram"];

    private readonly StringBuilder _text = new();
    private string _name = "";
    private int _reservedCharacters;

    /// <summary>Reads a body and returns it as text.</summary>
    /// <exception cref="MalformedMessageException">The body is malformed, or its text exceeds the limit.</exception>
    /// <exception cref="RequestTooLargeException">The body exceeds the size limit.</exception>
    public static async Task<PipeReader> ToTextAsync(PipeReader body, ImportRequest request, CancellationToken cancellationToken)
    {
        long limit = Math.Min(MaxBytes, request.MaxBodyBytes);
        var messages = new ArrayBufferWriter<byte>(4 << 10);
        ReadResult read;
        do
        {
            read = await body.ReadAsync(cancellationToken).ConfigureAwait(false);
            bool isTooLarge = messages.WrittenCount + read.Buffer.Length > limit;
            try
            {
                foreach (ReadOnlyMemory<byte> segment in isTooLarge ? default : read.Buffer)
                {
                    request.ReserveMemory?.Invoke(segment.Length);
                    messages.Write(segment.Span);
                }
            }
            finally
            {
                body.AdvanceTo(read.Buffer.End);
            }

            if (isTooLarge)
            {
                throw new RequestTooLargeException(limit, request.MaxBodySetting);
            }
        }
        while (!read.IsCompleted);

        var text = new FamilyMessages(request.ReserveMemory);
        return text.TryRead(messages.WrittenSpan)
            ? PipeReader.Create(new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(text._text.ToString())))
            : throw new MalformedMessageException("The body is not a sequence of length-delimited io.prometheus.client.MetricFamily messages.");
    }

    private bool TryRead(ReadOnlySpan<byte> messages)
    {
        var reader = new ProtobufReader(messages);
        while (!reader.IsAtEnd)
        {
            if (!reader.TryReadBytes(out ReadOnlySpan<byte> family) || !TryReadFamily(family))
            {
                return false;
            }
        }

        return true;
    }

    private bool TryReadFamily(ReadOnlySpan<byte> family)
    {
        ReadOnlySpan<byte> name = default, help = default;
        ulong type = 0;
        var reader = new ProtobufReader(family);
        while (!reader.IsAtEnd)
        {
            if (!reader.TryReadTag(out uint tag) || !(Field(tag) switch
            {
                1 => reader.TryReadBytes(out name),
                2 => reader.TryReadBytes(out help),
                3 => reader.TryReadVarint(out type),
                _ => reader.TrySkip(tag),
            }))
            {
                return false;
            }
        }

        CheckLength();
        _name = Encoding.UTF8.GetString(name);
        string word = type < (ulong)Types.Length ? Types[type] : "untyped";
        _text.Append("# HELP ").Append(Quote(_name)).Append(' ').Append(Escape(Encoding.UTF8.GetString(help), hasQuotes: false)).Append('\n');
        _text.Append("# TYPE ").Append(Quote(_name)).Append(' ').Append(word).Append('\n');
        reader = new ProtobufReader(family);
        while (!reader.IsAtEnd && reader.TryReadTag(out uint tag))
        {
            if (Field(tag) != 4)
            {
                reader.TrySkip(tag);
            }
            else if (!reader.TryReadBytes(out ReadOnlySpan<byte> metric) || !TryReadMetric(metric))
            {
                return false;
            }
        }

        return true;
    }

    private bool TryReadMetric(ReadOnlySpan<byte> metric)
    {
        var labels = new StringBuilder();
        ReadOnlySpan<byte> value = default;
        int kind = 0;
        ulong timestampMs = 0;
        var reader = new ProtobufReader(metric);
        while (!reader.IsAtEnd)
        {
            if (!reader.TryReadTag(out uint tag))
            {
                return false;
            }

            int field = Field(tag);
            bool isRead = field switch
            {
                1 => reader.TryReadBytes(out ReadOnlySpan<byte> label) && TryReadLabel(label, labels),
                2 or 3 or SummaryField or 5 or HistogramField => reader.TryReadBytes(out value),
                6 => reader.TryReadVarint(out timestampMs),
                _ => reader.TrySkip(tag),
            };
            if (!isRead)
            {
                return false;
            }

            kind = field is >= 2 and <= 5 or HistogramField ? field : kind;
        }

        string time = timestampMs == 0 ? "" : " " + ((long)timestampMs).ToString(CultureInfo.InvariantCulture);
        return kind is SummaryField or HistogramField
            ? TryReadParts(value, kind == HistogramField, labels.ToString(), time)
            : TryReadNumbers(value, out double number, out _, out _) && Add("", labels.ToString(), number, time);
    }

    // Histograms and summaries: 1 count, 2 sum, 3 bucket (1 count, 2 upper bound) or quantile (1 quantile, 2 value). In a histogram and its buckets, 4 is the
    // count as a double; 9 and 12 are the spans of a native histogram.
    private bool TryReadParts(ReadOnlySpan<byte> value, bool isHistogram, string labels, string time)
    {
        if (!TryReadNumbers(value, out _, out double sum, out double count))
        {
            return false;
        }

        bool hasInfinity = false, hasClassic = false, hasNative = false;
        var reader = new ProtobufReader(value);
        while (!reader.IsAtEnd && reader.TryReadTag(out uint tag))
        {
            hasClassic |= Field(tag) == 3;
            hasNative |= isHistogram && Field(tag) is 9 or 12;
            if (Field(tag) != 3)
            {
                reader.TrySkip(tag);
                continue;
            }

            if (!reader.TryReadBytes(out ReadOnlySpan<byte> part) || !TryReadNumbers(part, out double first, out double second, out double partCount))
            {
                return false;
            }

            hasInfinity |= isHistogram && double.IsPositiveInfinity(second);
            _ = isHistogram
                ? Add("_bucket", $"{labels}le=\"{Text(second)}\",", partCount, time)
                : Add("", $"{labels}quantile=\"{Text(first)}\",", second, time);
        }

        if (hasNative && !hasClassic)
        {
            throw new MalformedMessageException(
                $"{_name} is a native histogram, which cannot be imported in this format. Add classic buckets, or use remote write or OTLP.");
        }

        if (isHistogram && !hasInfinity)
        {
            Add("_bucket", $"{labels}le=\"+Inf\",", count, time);
        }

        return Add("_sum", labels, sum, time) && Add("_count", labels, count, time);
    }

    // Reads fields 1 and 2 of a message; field 1 may be an integer.
    private static bool TryReadNumbers(ReadOnlySpan<byte> message, out double first, out double second, out double count)
    {
        const uint countTag = 1 << 3;
        const uint firstTag = (1 << 3) | 1;
        const uint secondTag = (2 << 3) | 1;
        const uint floatCountTag = (4 << 3) | 1;
        first = second = count = 0;
        ulong wholeCount = 0;
        var reader = new ProtobufReader(message);
        while (!reader.IsAtEnd)
        {
            if (!reader.TryReadTag(out uint tag) || !(tag switch
            {
                countTag => reader.TryReadVarint(out wholeCount),
                floatCountTag => reader.TryReadDouble(out count),
                firstTag => reader.TryReadDouble(out first),
                secondTag => reader.TryReadDouble(out second),
                _ => reader.TrySkip(tag),
            }))
            {
                return false;
            }
        }

        count = count > 0 ? count : wholeCount;
        return true;
    }

    private static bool TryReadLabel(ReadOnlySpan<byte> label, StringBuilder labels)
    {
        ReadOnlySpan<byte> name = default, value = default;
        var reader = new ProtobufReader(label);
        while (!reader.IsAtEnd)
        {
            if (!reader.TryReadTag(out uint tag) || !(Field(tag) switch
            {
                1 => reader.TryReadBytes(out name),
                2 => reader.TryReadBytes(out value),
                _ => reader.TrySkip(tag),
            }))
            {
                return false;
            }
        }

        labels.Append(Quote(Encoding.UTF8.GetString(name))).Append("=\"").Append(Escape(Encoding.UTF8.GetString(value), hasQuotes: true)).Append("\",");
        return true;
    }

    private static int Field(uint tag) => (int)(tag >> 3);

    private static string Quote(string name) => $"\"{Escape(name, hasQuotes: true)}\"";

    private static string Escape(string text, bool hasQuotes)
    {
        string escaped = text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
        return hasQuotes ? escaped.Replace("\"", "\\\"", StringComparison.Ordinal) : escaped;
    }

    private static string Text(double number) => double.IsFinite(number) ? number.ToString("R", CultureInfo.InvariantCulture)
        : double.IsNaN(number) ? "NaN"
        : number > 0 ? "+Inf"
        : "-Inf";

    // A few message bytes can expand to a long text.
    private void CheckLength()
    {
        if (_text.Length > MaxCharacters)
        {
            throw new MalformedMessageException($"The metrics exceed {MaxCharacters} characters when converted to text. Push fewer metrics per request.");
        }

        reserveMemory?.Invoke((long)(_text.Length - _reservedCharacters) * sizeof(char));
        _reservedCharacters = _text.Length;
    }

    private bool Add(string suffix, string labels, double value, string time)
    {
        CheckLength();
        _text.Append('{').Append(Quote(_name + suffix)).Append(',').Append(labels).Append("} ").Append(Text(value)).Append(time).Append('\n');
        return true;
    }
}
