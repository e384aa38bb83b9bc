using System.Buffers.Text;
using Tsdb.Import.Lines;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Time;

namespace Tsdb.Import.Exposition;

/// <summary>Parses the end of a sample's line: the value, and the optional timestamp and exemplar. Not thread-safe.</summary>
/// <param name="labels">Parses the labels of an exemplar.</param>
/// <param name="isScrape">True to read timestamps in the unit of the format, whatever their size, instead of through <see cref="Unit"/>.</param>
internal sealed class SampleNumbers(SeriesLabels labels, bool isScrape = false)
{
    /// <summary>Converts the timestamps.</summary>
    public TimestampUnit Unit { get; } = new();

    /// <summary>The timestamp of the last line; null if it has none.</summary>
    public long? TimestampNs { get; private set; }

    /// <summary>The exemplar of the last line, without its labels; null if it has none.</summary>
    public (double Value, long? TimestampMs)? Exemplar { get; private set; }

    public ExemplarLabels ExemplarLabels { get; } = new();

    /// <summary>Why the last line was rejected.</summary>
    public string Fault { get; private set; } = "";

    /// <summary>Parses what follows the series, which ends at <paramref name="start"/>.</summary>
    public bool TryRead(ReadOnlySpan<byte> line, int start, bool isStrict, out double value)
    {
        var cursor = new ExpositionCursor(line, isStrict) { Position = start };
        (value, TimestampNs, Exemplar) = (0, null, null);
        bool isSpaced = cursor.TryTakeSpace();
        if ((!isSpaced && (isStrict || !(isScrape || line[start - 1] == '}'))) || !ExpositionText.TryReadNumber(cursor.TakeWord(), out value))
        {
            return Fail("expected a numeric value after the series", cursor.Position);
        }

        if (cursor.IsAtEnd)
        {
            return true;
        }

        cursor.TryTakeSpace();
        if (!cursor.IsAtEnd && cursor.Rest[0] != '#'
            && !(isScrape ? TryTakeScrapedTime(cursor.TakeWord(), isStrict, cursor.Position) : TryTakeTime(cursor.TakeWord(), cursor.Position)))
        {
            return false;
        }

        if (cursor.IsAtEnd)
        {
            return !isStrict || line[^1] != ' ' || Fail("OpenMetrics does not allow trailing spaces", line.Length - 1);
        }

        return cursor.Rest[0] == '#' || cursor.TryTakeSpace()
            ? TryTakeExemplar(ref cursor, isStrict)
            : Fail("unexpected text at the end of the line", cursor.Position);
    }

    // A timestamp in the wrong unit saturates. As in Prometheus, seconds are multiplied as a double, and then truncated.
    private bool TryTakeScrapedTime(ReadOnlySpan<byte> word, bool isSeconds, int end)
    {
        if (isSeconds)
        {
            bool isNumber = ExpositionText.TryReadNumber(word, out double seconds) && double.IsFinite(seconds);
            TimestampNs = Timestamps.FromMilliseconds(long.CreateSaturating(seconds * 1000));
            return isNumber || Fail("the timestamp is not a number", end);
        }

        bool isInteger = Utf8Parser.TryParse(word, out long timestampMs, out int read) && read == word.Length;
        TimestampNs = Timestamps.FromMilliseconds(timestampMs);
        return isInteger || Fail("the timestamp is not an integer number of milliseconds", end);
    }

    private bool TryTakeTime(ReadOnlySpan<byte> word, int end)
    {
        double fraction = 0;
        if (!Utf8Parser.TryParse(word, out long timestamp, out int read) || read < word.Length)
        {
            if (word.IsEmpty || !FloatText.TryParse(word, out double number) || !(Math.Abs(number) < long.MaxValue))
            {
                return Fail("the timestamp is not a number", end);
            }

            timestamp = (long)number;
            fraction = number - timestamp;
        }

        if (!Unit.TryConvert(timestamp, out long timestampNs))
        {
            Fault = Unit.Fault;
            return false;
        }

        // Fractions of seconds are rounded to milliseconds.
        TimestampNs = fraction == 0 ? timestampNs : long.CreateSaturating(timestampNs + ((Int128)Math.Round(fraction * 1000) * Timestamps.NsPerMillisecond));
        return fraction == 0 || Unit.Current == LineProtocolPrecision.Seconds || Fail("only a timestamp in seconds may have a fraction", end);
    }

    private bool TryTakeExemplar(ref ExpositionCursor cursor, bool isStrict)
    {
        if (cursor.IsAtEnd)
        {
            return !isStrict || Fail("OpenMetrics does not allow trailing spaces", cursor.Position - 1);
        }

        if (!cursor.TryTake((byte)'#') || !cursor.TryTakeSpace() || !cursor.TryTake((byte)'{'))
        {
            return Fail("unexpected text at the end of the line", cursor.Position);
        }

        ExemplarLabels.Begin();
        if (!labels.TryTakeLabels(ref cursor, isStrict, ExemplarLabels))
        {
            Fault = labels.Fault;
            return false;
        }

        bool isRead = cursor.TryTakeSpace() & ExpositionText.TryReadNumber(cursor.TakeWord(), out double value);
        long? timestampMs = null;
        cursor.SkipSpace();
        if (isRead && !cursor.IsAtEnd)
        {
            cursor.TryTakeSpace();
            isRead = ExpositionText.TryReadNumber(cursor.TakeWord(), out double seconds)
                && (isScrape ? double.IsFinite(seconds) : Math.Abs(seconds) < long.MaxValue / 1000);
            cursor.SkipSpace();
            isRead &= cursor.IsAtEnd;
            timestampMs = long.CreateSaturating(Math.Round(seconds * 1000));
        }

        Exemplar = (value, timestampMs);
        return isRead || Fail("expected a value and an optional timestamp after the exemplar labels", cursor.Position);
    }

    private bool Fail(string fault, int at)
    {
        Fault = $"{fault} (at byte {at + 1})";
        return false;
    }
}
