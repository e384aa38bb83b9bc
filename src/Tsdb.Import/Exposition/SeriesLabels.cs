using System.Buffers;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;

namespace Tsdb.Import.Exposition;

/// <summary>
/// Parses the series of a line: <c>name{label="value"}</c>, or <c>{"name","label"="value"}</c> for names with characters other than letters, digits and
/// underscores. Not thread-safe.
/// </summary>
/// <param name="series">Receives the labels.</param>
internal sealed class SeriesLabels(ILabelReceiver series)
{
    private readonly ArrayBufferWriter<byte> _name = new(64);
    private readonly ArrayBufferWriter<byte> _value = new(64);
    private ReadOnlyMemory<byte> _bound; // the label whose value is a number

    /// <summary>Why the last series was rejected.</summary>
    public string Fault { get; private set; } = "";

    /// <summary>Finds the end of the series at the start of a line without validating it; cached series were validated when added.</summary>
    public static int Measure(ReadOnlySpan<byte> line)
    {
        int end = line.IndexOfAny((byte)'{', (byte)' ', (byte)'\t');
        if (end < 0)
        {
            return line.Length;
        }

        int brace = end + line[end..].IndexOfAnyExcept((byte)' ', (byte)'\t');
        if (brace < end || line[brace] != '{')
        {
            return end;
        }

        bool isQuoted = false;
        for (int at = brace + 1; at < line.Length; at++)
        {
            byte character = line[at];
            if (character == '\\' && isQuoted)
            {
                at++;
            }
            else if (character == '"')
            {
                isQuoted = !isQuoted;
            }
            else if (character == '}' && !isQuoted)
            {
                return at + 1;
            }
        }

        return line.Length;
    }

    /// <summary>Parses the labels of an uncached series.</summary>
    /// <param name="text">The series text.</param>
    /// <param name="isStrict">Whether only the syntax of OpenMetrics is accepted.</param>
    /// <param name="type">The family's type. For histograms and summaries, the le or quantile label is normalized.</param>
    public bool TryRead(ReadOnlySpan<byte> text, bool isStrict, MetricType type)
    {
        _bound = type switch
        {
            MetricType.Histogram => "le"u8.ToArray(),
            MetricType.Summary => "quantile"u8.ToArray(),
            _ => default,
        };
        series.BeginLabels();
        var line = new ExpositionCursor(text, isStrict);
        if (line.TryTakeName(isMetric: true, out ReadOnlySpan<byte> name) && !TryAdd(LabelNames.MetricNameUtf8, name))
        {
            return false;
        }

        line.SkipSpace();
        if (line.TryTake((byte)'{') && !TryTakeLabels(ref line, isStrict))
        {
            return false;
        }

        return (line.IsAtEnd && line.Position > 0)
            || Reject(name.IsEmpty ? "expected a metric name" : "invalid character in the metric name", line.Position);
    }

    /// <summary>Reads labels after their opening brace, up to the closing one.</summary>
    /// <param name="line">Positioned after the brace.</param>
    /// <param name="isStrict">Whether only the syntax of OpenMetrics is accepted.</param>
    /// <param name="exemplar">Receives exemplar labels; null when reading series labels.</param>
    public bool TryTakeLabels(scoped ref ExpositionCursor line, bool isStrict, ExemplarLabels? exemplar = null)
    {
        line.SkipSpace();
        while (!line.TryTake((byte)'}'))
        {
            bool isQuoted = line.TryTakeQuoted(out ReadOnlySpan<byte> name);
            if (!isQuoted && !line.TryTakeName(isMetric: false, out name))
            {
                return Reject("expected a label name", line.Position);
            }

            name = isQuoted ? ExpositionText.Unescape(name, hasQuotes: true, _name) : name;
            line.SkipSpace();
            ReadOnlySpan<byte> value = name;
            if (line.TryTake((byte)'='))
            {
                line.SkipSpace();
                if (!line.TryTakeQuoted(out value))
                {
                    return Reject("expected a label value in double quotes", line.Position);
                }

                value = ExpositionText.Unescape(value, hasQuotes: true, _value);
            }
            else if (isQuoted && exemplar is null)
            {
                name = LabelNames.MetricNameUtf8;
            }
            else
            {
                return Reject("expected '=' after the label name", line.Position);
            }

            exemplar?.Add(name, value);
            if (exemplar is null && !TryAdd(name, value))
            {
                return false;
            }

            line.SkipSpace();
            if (line.TryTake((byte)','))
            {
                line.SkipSpace();
            }
            else if (isStrict && (line.IsAtEnd || line.Rest[0] != '}'))
            {
                return Reject("expected a comma or a closing brace after the label", line.Position);
            }
        }

        return true;
    }

    private bool TryAdd(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        bool isBound = _bound.Length > 0 && name.SequenceEqual(_bound.Span);
        SeriesFault fault = series.AddLabel(name, isBound ? ExpositionText.NormalizeBound(value) : value);
        return fault == SeriesFault.None || Reject(fault);
    }

    private bool Reject(SeriesFault fault)
    {
        Fault = series.Reason(fault);
        return false;
    }

    private bool Reject(string fault, int at)
    {
        Fault = $"{fault} (at byte {at + 1})";
        return false;
    }
}
