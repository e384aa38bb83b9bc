using System.Buffers.Text;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;

namespace Tsdb.Import.JsonLines;

/// <summary>
/// Reads one element of the array <c>histograms</c> (docs/using/export.md). Its members may come in any order, and <c>float</c> decides the type of the
/// counts, so they are located first and parsed afterwards.
/// </summary>
internal ref struct JsonHistogram
{
    private const string Malformed = "a histogram needs schema, count and sum, and may have float, resetHint, zeroThreshold, zeroCount, positiveSpans, "
        + "positiveCounts, negativeSpans, negativeCounts and customBounds, each once; counts are non-negative integers unless float is true";

    private ReadOnlySpan<byte> _schema, _count, _sum, _float, _resetHint, _zeroThreshold, _zeroCount;
    private ReadOnlySpan<byte> _positiveSpans, _positiveCounts, _negativeSpans, _negativeCounts, _customBounds;

    private delegate bool Parser<T>(ReadOnlySpan<byte> text, out T value);

    /// <summary>The values of <c>resetHint</c>, indexed by <see cref="CounterResetHint"/>.</summary>
    public static IReadOnlyList<string> ResetHints { get; } = ["unknown", "reset", "notReset", "gauge"];

    /// <summary>Reads a histogram.</summary>
    /// <param name="text">One JSON value.</param>
    /// <param name="sink">Formats the errors that all protocols share.</param>
    /// <param name="histogram">The histogram.</param>
    /// <param name="fault">Why it is rejected, as part of a sentence.</param>
    public static bool TryRead(ReadOnlySpan<byte> text, SampleSink sink, [NotNullWhen(true)] out NativeHistogram? histogram, out string fault)
    {
        (histogram, fault) = (null, Malformed);
        JsonHistogram members = default;
        if (!members.TryLocate(text))
        {
            return false;
        }

        if (members.PartCount > SeriesLimits.MaxHistogramBuckets)
        {
            fault = sink.Reason(SeriesFault.HistogramTooLarge);
            return false;
        }

        if (members.Build() is not { } built)
        {
            return false;
        }

        SeriesFault invalid = built switch
        {
            IntegerHistogram integers => Check(built, integers.PositiveCounts.Length, integers.NegativeCounts.Length),
            FloatHistogram floats => Check(built, floats.PositiveCounts.Length, floats.NegativeCounts.Length),
            _ => throw new UnreachableException(),
        };
        (histogram, fault) = invalid == SeriesFault.None ? (built, "") : (null, sink.Reason(invalid));
        return histogram is not null;
    }

    private readonly int PartCount =>
        ((CountOf(_positiveSpans) + CountOf(_negativeSpans)) / 2) + CountOf(_positiveCounts) + CountOf(_negativeCounts) + CountOf(_customBounds);

    // Only the structure is checked. Counts need not add up: not every write path requires that, and whatever was stored must be importable.
    private static SeriesFault Check(NativeHistogram histogram, int positiveCount, int negativeCount)
    {
        if (!NativeHistogram.IsSchema(histogram.Schema))
        {
            return SeriesFault.UnknownHistogramSchema;
        }

        HistogramSpan[] positive = histogram.PositiveSpans.ToArray();
        if (!AreSpansOf(positive, positiveCount) || !AreSpansOf(histogram.NegativeSpans.ToArray(), negativeCount))
        {
            return SeriesFault.BadHistogramSpans;
        }

        bool hasValidBounds = histogram.Schema != NativeHistogram.CustomBucketsSchema
            ? histogram.CustomBounds.IsEmpty
            : NativeHistogram.AreCustomBounds(histogram.CustomBounds.Span) && negativeCount == 0 && positive is not [{ Offset: < 0 }, ..]
                && positive.Sum(span => span.Offset + (long)span.Length) <= histogram.CustomBounds.Length + 1;
        return hasValidBounds ? SeriesFault.None : SeriesFault.BadHistogramBounds;
    }

    private static bool AreSpansOf(HistogramSpan[] spans, int bucketCount) =>
        spans.Skip(1).All(span => span.Offset >= 0) && spans.Sum(span => (long)span.Length) == bucketCount;

    // An upper bound of the scalars in an array, known before anything is allocated for them.
    private static int CountOf(ReadOnlySpan<byte> array) => array.Trim("[] \t"u8).IsEmpty ? 0 : array.Count((byte)',') + 1;

    private static bool TryInteger(ReadOnlySpan<byte> text, out int value) => Utf8Parser.TryParse(text, out value, out int length) && length == text.Length;

    private static bool TryCount(ReadOnlySpan<byte> text, out ulong value) => Utf8Parser.TryParse(text, out value, out int length) && length == text.Length;

    private static bool TryDouble(ReadOnlySpan<byte> text, out double value)
    {
        int at = 0;
        return JsonNumbers.TryReadValue(text, ref at, out value) && at == text.Length;
    }

    private static bool TrySpan(ReadOnlySpan<byte> text, out HistogramSpan span)
    {
        span = default;
        if (CountOf(text) != 2 || !TryArray(text, TryInteger, out int[] pair) || pair is not [int offset, >= 0 and int length])
        {
            return false;
        }

        span = new HistogramSpan(offset, (uint)length);
        return true;
    }

    private static bool TryArray<T>(ReadOnlySpan<byte> text, Parser<T> parse, out T[] elements)
    {
        elements = [];
        var cursor = new JsonCursor(text);
        if (!cursor.TryBeginArray(out bool isEmpty) || isEmpty)
        {
            return isEmpty || text.IsEmpty;
        }

        var parsed = new List<T>();
        do
        {
            if (!cursor.TryTakeValue(out ReadOnlySpan<byte> element) || !parse(element, out T value))
            {
                return false;
            }

            parsed.Add(value);
        }
        while (cursor.TryTake((byte)','));
        elements = [.. parsed];
        return cursor.TryTake((byte)']');
    }

    private static ReadOnlySpan<byte> OrZero(ReadOnlySpan<byte> member) => member.IsEmpty ? "0"u8 : member;

    private bool TryLocate(ReadOnlySpan<byte> text)
    {
        var cursor = new JsonCursor(text);
        if (!cursor.TryTake((byte)'{'))
        {
            return false;
        }

        do
        {
            if (!cursor.TryTakeString(out ReadOnlySpan<byte> name) || !cursor.TryTake((byte)':') || !cursor.TryTakeValue(out ReadOnlySpan<byte> value)
                || !TryAssign(name, value))
            {
                return false;
            }
        }
        while (cursor.TryTake((byte)','));
        return cursor.TryTake((byte)'}');
    }

    // An unknown member is an error: a misspelled one would silently drop buckets.
    private bool TryAssign(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        ReadOnlySpan<byte> unknown = "?"u8;
        ref ReadOnlySpan<byte> member = ref
            name.SequenceEqual("schema"u8) ? ref _schema
            : ref name.SequenceEqual("count"u8) ? ref _count
            : ref name.SequenceEqual("sum"u8) ? ref _sum
            : ref name.SequenceEqual("float"u8) ? ref _float
            : ref name.SequenceEqual("resetHint"u8) ? ref _resetHint
            : ref name.SequenceEqual("zeroThreshold"u8) ? ref _zeroThreshold
            : ref name.SequenceEqual("zeroCount"u8) ? ref _zeroCount
            : ref name.SequenceEqual("positiveSpans"u8) ? ref _positiveSpans
            : ref name.SequenceEqual("positiveCounts"u8) ? ref _positiveCounts
            : ref name.SequenceEqual("negativeSpans"u8) ? ref _negativeSpans
            : ref name.SequenceEqual("negativeCounts"u8) ? ref _negativeCounts
            : ref name.SequenceEqual("customBounds"u8) ? ref _customBounds
            : ref unknown;
        bool isFirst = member.IsEmpty;
        member = value;
        return isFirst;
    }

    private readonly NativeHistogram? Build()
    {
        if (!TryInteger(_schema, out int schema) || !TryDouble(_sum, out double sum) || !TryDouble(OrZero(_zeroThreshold), out double zeroThreshold)
            || !TryResetHint(out CounterResetHint hint) || !TryArray(_customBounds, TryDouble, out double[] bounds)
            || !TryArray(_positiveSpans, TrySpan, out HistogramSpan[] positiveSpans) || !TryArray(_negativeSpans, TrySpan, out HistogramSpan[] negativeSpans))
        {
            return null;
        }

        if (_float.SequenceEqual("true"u8))
        {
            return !TryCounts(TryDouble, out double count, out double zeroCount, out double[] positive, out double[] negative) ? null : new FloatHistogram
            {
                Schema = schema,
                ResetHint = hint,
                Sum = sum,
                Count = count,
                ZeroThreshold = zeroThreshold,
                ZeroCount = zeroCount,
                PositiveSpans = positiveSpans,
                PositiveCounts = positive,
                NegativeSpans = negativeSpans,
                NegativeCounts = negative,
                CustomBounds = bounds,
            };
        }

        bool isInteger = _float.IsEmpty || _float.SequenceEqual("false"u8);
        return !isInteger || !TryCounts(TryCount, out ulong total, out ulong zeros, out ulong[] positives, out ulong[] negatives) ? null : new IntegerHistogram
        {
            Schema = schema,
            ResetHint = hint,
            Sum = sum,
            Count = total,
            ZeroThreshold = zeroThreshold,
            ZeroCount = zeros,
            PositiveSpans = positiveSpans,
            PositiveCounts = positives,
            NegativeSpans = negativeSpans,
            NegativeCounts = negatives,
            CustomBounds = bounds,
        };
    }

    private readonly bool TryCounts<T>(Parser<T> parse, out T count, out T zeroCount, out T[] positive, out T[] negative) =>
        parse(_count, out count) & parse(OrZero(_zeroCount), out zeroCount)
        & TryArray(_positiveCounts, parse, out positive) & TryArray(_negativeCounts, parse, out negative);

    private readonly bool TryResetHint(out CounterResetHint hint)
    {
        for (hint = CounterResetHint.Unknown; (int)hint < ResetHints.Count; hint++)
        {
            if (_resetHint.IsEmpty || System.Text.Ascii.Equals(_resetHint.Trim((byte)'"'), ResetHints[(int)hint]))
            {
                return true;
            }
        }

        return false;
    }
}
