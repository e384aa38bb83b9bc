using System.Globalization;

namespace Tsdb;

/// <summary>Formats results for people. Long lists are truncated, because debuggers and loggers call <c>ToString</c> on results of any size.</summary>
internal static class ResultText
{
    public const int MaxLines = 100;
    private const int MaxItemsPerLine = 10;

    public static string List<T>(IReadOnlyList<T> items) => string.Join(", ", First(items, MaxItemsPerLine));

    public static string Lines<T>(IReadOnlyList<T> items, string none, IReadOnlyList<string> warnings) =>
        string.Join(Environment.NewLine, First(items, MaxLines).DefaultIfEmpty(none).Concat(warnings.Select(warning => $"warning: {warning}")));

    public static string Time(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", CultureInfo.InvariantCulture);

    public static string? Cell(object? cell) => cell switch
    {
        DateTimeOffset { Offset.Ticks: 0 } time => Time(time),
        DateTimeOffset local => local.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", CultureInfo.InvariantCulture),
        DateOnly date => date.ToString("O", CultureInfo.InvariantCulture),
        Dictionary<string, object?> members => Members(members, Cell),
        _ => Convert.ToString(cell, CultureInfo.InvariantCulture),
    };

    public static string Members(Dictionary<string, object?> members, Func<object?, string?> format) =>
        $"{{{string.Join(", ", members.Select(member => $"{member.Key}: {format(member.Value)}"))}}}";

    private static IEnumerable<string> First<T>(IReadOnlyList<T> items, int count) =>
        items.Take(count).Select(item => $"{item}").Concat(items.Count > count ? [$"... {items.Count - count} more"] : []);
}
