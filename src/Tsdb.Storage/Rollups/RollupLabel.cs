using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Rollups;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Rollups;

/// <summary>
/// The label that the rows of a block of rollups have beside those of their series: it names the column of a <see cref="Rollup"/> whose values a row holds.
/// Part of the file formats (docs/formats.md#rollups).
/// </summary>
/// <remarks>Its name is the last there is in the order of labels, so the rows of a series follow each other, in the order of the columns.</remarks>
internal static class RollupLabel
{
    /// <summary>The label's name: the code point U+10FFFF, which never stands for a character.</summary>
    public const string Name = "\U0010FFFF";

    private const string Known = "known";

    private static readonly string[] Columns =
        ["before_resets", "count", "first", "first_at", "last", "last_at", "max", "max_at", "min", "min_at", "resets", "sum", "sum_rest"];

    private static readonly LabelSet[] Labels = [.. Columns.Select(column => LabelSet.Of((Name, column)))];

    /// <summary>Matches the first row of each series.</summary>
    public static LabelMatcher First { get; } = new(MatchType.Equal, Name, Columns[0]);

    /// <summary>
    /// Matches the rows after those of all series, which say what is rolled up: a sample a day, whose value is the last write that rollups know.
    /// </summary>
    public static LabelMatcher OfKnown { get; } = new(MatchType.Equal, Name, Known);

    /// <summary>Matches all other rows.</summary>
    public static LabelMatcher NotKnown { get; } = new(MatchType.NotEqual, Name, Known);

    /// <summary>The canonical bytes of a column's label, which follow those of the series.</summary>
    public static ReadOnlySpan<byte> Of(RollupColumn column) => Labels[(int)column].Canonical;

    /// <summary>The canonical labels of the series that a row of any column belongs to: all but the last.</summary>
    public static ReadOnlySpan<byte> SeriesOf(ReadOnlySpan<byte> rowLabels)
    {
        int length = 0;
        for (ReadOnlySpan<byte> rest = rowLabels; !rest.IsEmpty; _ = CanonicalLabels.TakeFirst(ref rest))
        {
            length = rowLabels.Length - rest.Length;
        }

        return rowLabels[..length];
    }

    /// <summary>The labels of the row that says what is rolled up by a rule.</summary>
    public static LabelSet KnownTo(string rule) => LabelSet.Of((Name, Known), (Name + Name, rule));

    /// <summary>The rule that such a row is about.</summary>
    public static string RuleOf(LabelSet labels) => labels[Name + Name];

    /// <summary>Says whether a series may be rolled up: all but those with labels that do not sort before this one.</summary>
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
