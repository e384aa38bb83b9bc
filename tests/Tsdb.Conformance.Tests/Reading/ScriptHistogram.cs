using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Model.Histograms;

namespace Tsdb.Conformance.Tests.Reading;

/// <summary>A native histogram literal: <c>{{schema:0 count:4 sum:5 buckets:[1 2 1]}}</c>. Omitted fields are not derived from the others.</summary>
internal sealed partial record ScriptHistogram
{
    private static readonly string[] Hints = ["unknown", "reset", "not_reset", "gauge"];

    public int Schema { get; init; }

    public double Count { get; init; }

    public double Sum { get; init; }

    public double ZeroCount { get; init; }

    public double ZeroThreshold { get; init; }

    public double[] Bounds { get; init; } = [];

    /// <summary>Counts by bucket index, including zero counts.</summary>
    public SortedDictionary<int, double> Positive { get; init; } = [];

    public SortedDictionary<int, double> Negative { get; init; } = [];

    public CounterResetHint Hint { get; init; }

    /// <summary>True if the literal specifies the reset hint, in which case the result's hint must match.</summary>
    public bool IsHintStated { get; init; }

    public static ScriptHistogram Parse(string literal)
    {
        var fields = Field().Matches(literal).ToDictionary(static match => match.Groups["key"].Value, static match => match.Groups["value"].Value);
        double Number(string key) => fields.TryGetValue(key, out string? text) ? SeriesLine.Number(text) : 0;
        double[] Numbers(string key) => fields.TryGetValue(key, out string? text)
            ? [.. text.Trim('[', ']').Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(SeriesLine.Number)]
            : [];
        bool isHintStated = fields.TryGetValue("counter_reset_hint", out string? hint);
        return new ScriptHistogram
        {
            Schema = (int)Number("schema"),
            Count = Number("count"),
            Sum = Number("sum"),
            ZeroCount = Number("z_bucket"),
            ZeroThreshold = Number("z_bucket_w"),
            Bounds = Numbers("custom_values"),
            Positive = Indexed(Numbers("buckets"), (int)Number("offset")),
            Negative = Indexed(Numbers("n_buckets"), (int)Number("n_offset")),
            Hint = (CounterResetHint)Math.Max(0, Array.IndexOf(Hints, hint)),
            IsHintStated = isHintStated,
        };
    }

    public static ScriptHistogram Of(FloatHistogram histogram) => new()
    {
        Schema = histogram.Schema,
        Count = histogram.Count,
        Sum = histogram.Sum,
        ZeroCount = histogram.ZeroCount,
        ZeroThreshold = histogram.ZeroThreshold,
        Bounds = histogram.CustomBounds.ToArray(),
        Positive = Indexed(histogram.PositiveSpans.Span, histogram.PositiveCounts.Span),
        Negative = Indexed(histogram.NegativeSpans.Span, histogram.NegativeCounts.Span),
        Hint = histogram.ResetHint,
    };

    /// <summary>Adds or subtracts a histogram of equal or higher resolution.</summary>
    public ScriptHistogram Plus(ScriptHistogram other, double sign) => this with
    {
        Count = Count + (sign * other.Count),
        Sum = Sum + (sign * other.Sum),
        ZeroCount = ZeroCount + (sign * other.ZeroCount),
        Positive = Plus(Positive, other.Positive, other.Schema - Schema, sign),
        Negative = Plus(Negative, other.Negative, other.Schema - Schema, sign),
        Hint = Hint == other.Hint ? Hint
            : Hint == CounterResetHint.Gauge || other.Hint == CounterResetHint.Gauge ? CounterResetHint.Gauge
            : CounterResetHint.Unknown,
        IsHintStated = other.IsHintStated,
    };

    /// <summary>Converts to the model type.</summary>
    public FloatHistogram ToStored()
    {
        (HistogramSpan[] positiveSpans, double[] positive) = Spans(Positive);
        (HistogramSpan[] negativeSpans, double[] negative) = Spans(Negative);
        return new FloatHistogram
        {
            Schema = Schema,
            ResetHint = Hint,
            Count = Count,
            Sum = Sum,
            ZeroCount = ZeroCount,
            ZeroThreshold = ZeroThreshold,
            CustomBounds = Bounds,
            PositiveSpans = positiveSpans,
            PositiveCounts = positive,
            NegativeSpans = negativeSpans,
            NegativeCounts = negative,
        };
    }

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{{{{schema:{Schema} count:{Count} sum:{Sum} z:{ZeroCount}/{ZeroThreshold} [{Text(Positive)}] n[{Text(Negative)}] c[{Text(Bounds)}] {Hint}}}}}");

    private static string Text(double[] bounds) => string.Join(' ', bounds.Select(static bound => FormattableString.Invariant($"{bound}")));

    private static string Text(SortedDictionary<int, double> counts) =>
        string.Join(' ', counts.Where(static count => count.Value != 0).Select(static count => FormattableString.Invariant($"{count.Key}={count.Value}")));

    private static SortedDictionary<int, double> Indexed(double[] counts, int offset) =>
        new(counts.Select((count, index) => (index + offset, count)).ToDictionary());

    private static SortedDictionary<int, double> Indexed(ReadOnlySpan<HistogramSpan> spans, ReadOnlySpan<double> counts)
    {
        var indexed = new SortedDictionary<int, double>();
        int index = 0;
        int next = 0;
        foreach (HistogramSpan span in spans)
        {
            index += span.Offset;
            for (uint i = 0; i < span.Length; i++)
            {
                indexed.Add(index++, counts[next++]);
            }
        }

        return indexed;
    }

    private static SortedDictionary<int, double> Plus(SortedDictionary<int, double> left, SortedDictionary<int, double> right, int levels, double sign)
    {
        var sums = new SortedDictionary<int, double>(left);
        foreach ((int index, double count) in right)
        {
            int joined = levels == 0 ? index : ((index - 1) >> levels) + 1;
            sums[joined] = sums.GetValueOrDefault(joined) + (sign * count);
        }

        return sums;
    }

    private static (HistogramSpan[] Spans, double[] Counts) Spans(SortedDictionary<int, double> counts)
    {
        int end = 0;
        var spans = new List<HistogramSpan>();
        foreach (int index in counts.Keys)
        {
            spans.Add(new HistogramSpan(index - end, 1));
            end = index + 1;
        }

        return ([.. spans], [.. counts.Values]);
    }

    [GeneratedRegex(@"(?<key>[a-z_]+):(?<value>\[[^\]]*\]|[^\s}]+)")]
    private static partial Regex Field();
}
