using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Rollups;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Rollups;

/// <summary>
/// The extra label on each row of a rollup block, naming the <see cref="Rollup"/> column that the row stores. Part of the file formats
/// (docs/formats/blocks.md#rollups).
/// </summary>
/// <remarks>Its name sorts after all other labels, so the rows of a series are contiguous and in column order.</remarks>
internal static class RollupLabel
{
    /// <summary>The label's name: the noncharacter U+10FFFF.</summary>
    public const string Name = "\U0010FFFF";

    private const string Known = "known";

    private static readonly string[] Columns =
        ["before_resets", "count", "first", "first_at", "last", "last_at", "max", "max_at", "min", "min_at", "resets", "sum", "sum_rest"];

    private static readonly LabelSet[] Labels = [.. Columns.Select(column => LabelSet.Of((Name, column)))];

    /// <summary>Matches the first row of each series.</summary>
    public static LabelMatcher First { get; } = new(MatchType.Equal, Name, Columns[0]);

    /// <summary>Matches the watermark rows, which follow all series rows. Each has one sample per day, whose value is the last rolled-up write.</summary>
    public static LabelMatcher WatermarkRows { get; } = new(MatchType.Equal, Name, Known);

    /// <summary>Matches all other rows.</summary>
    public static LabelMatcher SeriesRows { get; } = new(MatchType.NotEqual, Name, Known);

    /// <summary>The canonical bytes of a column's label, which follow those of the series.</summary>
    public static ReadOnlySpan<byte> Of(RollupColumn column) => Labels[(int)column].Canonical;

    /// <summary>Returns the canonical labels of a row's series: all labels but the last.</summary>
    public static ReadOnlySpan<byte> SeriesOf(ReadOnlySpan<byte> rowLabels)
    {
        int length = 0;
        for (ReadOnlySpan<byte> rest = rowLabels; !rest.IsEmpty; _ = CanonicalLabels.TakeFirst(ref rest))
        {
            length = rowLabels.Length - rest.Length;
        }

        return rowLabels[..length];
    }

    /// <summary>Returns the labels of a rule's watermark row.</summary>
    public static LabelSet WatermarkOf(string rule) => LabelSet.Of((Name, Known), (Name + Name, rule));

    /// <summary>Returns true if a row is a watermark row.</summary>
    public static bool IsWatermark(ReadOnlySpan<byte> rowLabels) =>
        CanonicalLabels.ValueOf(rowLabels, First.NameUtf8.Span).SequenceEqual(WatermarkRows.ValueUtf8.Span);

    /// <summary>Returns the rule name of a watermark row.</summary>
    public static string RuleOf(LabelSet labels) => labels[Name + Name];

    /// <summary>Returns true if a series can be rolled up: all of its label names must sort before <see cref="Name"/>.</summary>
    public static bool Fits(ReadOnlySpan<byte> canonicalLabels)
    {
        ReadOnlySpan<byte> last = [];
        while (!canonicalLabels.IsEmpty)
        {
            last = CanonicalLabels.TakeFirst(ref canonicalLabels).Name;
        }

        return last.SequenceCompareTo(First.NameUtf8.Span) < 0;
    }
}
