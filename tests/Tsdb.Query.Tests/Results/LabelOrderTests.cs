using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Results;

namespace Tsdb.Query.Tests.Results;

public sealed class LabelOrderTests
{
    // Includes prefixes of other values, values that end within or just after a sort key, and the lowest and highest text bytes.
    private static readonly string[] Values = ["", "a", "a\0", "aa", "abcdef", "abcdefg", "abcdefgh", "abcdefghijklmnopq", "\x7F", "é", "\U0010FFFF"];

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool Sort_AnyLabels_MatchesComparisonOrder((byte A, byte B, byte C)[] choices)
    {
        ResultSeries[] series = [.. choices.Select(static choice => new ResultSeries(
            LabelSet.Of(("a", ValueOf(choice.A % 3)), ("ab", ValueOf(choice.B)), ("b", ValueOf(choice.C))), [0], [0], histograms: null))];
        LabelSet[] expected = [.. series.Select(static one => one.Labels).Order()];

        LabelOrder.Sort(series, new QueryBudget(long.MaxValue, new QueryMemory(long.MaxValue).Open(long.MaxValue), CancellationToken.None));

        return series.Select(static one => one.Labels).SequenceEqual(expected);
    }

    private static string ValueOf(int choice) => Values[choice % Values.Length];
}
