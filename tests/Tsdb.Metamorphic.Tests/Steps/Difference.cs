using System.Globalization;
using System.Text.RegularExpressions;

namespace Tsdb.Metamorphic.Tests.Steps;

/// <summary>The rows that only the plain deployment has returned for a step, and those that only the drawn one has.</summary>
internal sealed partial record Difference(Step Step, string[] Missing, string[] Extra)
{
    private const int MaxListed = 5;

    /// <summary>True if each row is right by itself, but only some of the deleted ones are gone.</summary>
    public bool IsPartOfDeletion { get; init; }

    public static IReadOnlyList<Difference> Between(Step step, string[] expected, string[] actual, bool isComputed)
    {
        (List<string> missing, List<string> extra) = (Without(expected, actual), Without(actual, expected));
        if (isComputed && missing.Count == extra.Count)
        {
            missing = [.. missing.Where(row => !RemoveClose(extra, row))];
        }

        return missing.Count + extra.Count == 0 ? [] : [new Difference(step, [.. missing], [.. extra])];
    }

    public override string ToString() => $"{(IsPartOfDeletion ? "A part of the deletion is seen.\n" : "")}{List("Missing", Missing)}{List("Extra", Extra)}";

    private static string List(string title, string[] rows) => rows is []
        ? ""
        : $"{title}: {rows.Length}{(rows.Length > MaxListed ? ", among them" : "")}\n"
            + string.Concat(rows.Take(MaxListed).Select(row => $"    {row[..Math.Min(row.Length, 1000)]}\n"));

    private static List<string> Without(string[] rows, string[] others)
    {
        Dictionary<string, int> counts = others.CountBy(row => row).ToDictionary();
        return [.. rows.Where(row => (counts[row] = counts.GetValueOrDefault(row) - 1) < 0)];
    }

    private static bool RemoveClose(List<string> rows, string row) => rows.Find(other => AreClose(row, other)) is { } close && rows.Remove(close);

    // The parts with odd indexes are the numbers.
    private static bool AreClose(string left, string right)
    {
        (string[] lefts, string[] rights) = (Number().Split(left), Number().Split(right));
        return lefts.Length == rights.Length
            && Enumerable.Range(0, lefts.Length).All(i => lefts[i] == rights[i] || (i % 2 == 1 && AreClose(NumberOf(lefts[i]), NumberOf(rights[i]))));

        static double NumberOf(string text) => double.Parse(text, CultureInfo.InvariantCulture);
    }

    private static bool AreClose(double left, double right) => Math.Abs(left - right) <= 1e-9 + (1e-12 * Math.Abs(left));

    [GeneratedRegex(@"(-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?)")]
    private static partial Regex Number();
}
