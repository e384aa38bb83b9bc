using System.Globalization;

namespace Tsdb.LoadGenerator.Querying;

/// <summary>One query from a query file.</summary>
/// <param name="Name">The name used in results.</param>
/// <param name="RangeSeconds">The query range, which ends at the end of the data.</param>
/// <param name="StepSeconds">The step; 0 for an instant query at the end of the data.</param>
/// <param name="Text">
/// The PromQL expression; the path of a label or series endpoint and an optional selector; or an InfluxQL statement for the database <c>bench</c>, in which
/// <c>$timeFilter</c> stands for the range and <c>$interval</c> for the step.
/// </param>
internal sealed record QueryCase(string Name, int RangeSeconds, int StepSeconds, string Text)
{
    /// <summary>Reads a file of <c>name | range | step | query</c> lines, skipping empty lines and # comments.</summary>
    /// <exception cref="FormatException">A line is malformed.</exception>
    public static IReadOnlyList<QueryCase> ReadFile(string path) =>
        [.. File.ReadLines(path).Where(line => line.Length > 0 && line[0] != '#').Select(Parse)];

    /// <summary>Parses one line.</summary>
    /// <exception cref="FormatException">The line is not <c>name | range | step | query</c>.</exception>
    public static QueryCase Parse(string line)
    {
        string[] parts = line.Split('|', 4, StringSplitOptions.TrimEntries);
        return parts.Length == 4
            && int.TryParse(parts[1], CultureInfo.InvariantCulture, out int range)
            && int.TryParse(parts[2], CultureInfo.InvariantCulture, out int step)
            ? new QueryCase(parts[0], range, step, parts[3])
            : throw new FormatException($"Expected name | range in seconds | step in seconds | PromQL, not \"{line}\".");
    }

    /// <summary>Returns the request's path and query string.</summary>
    /// <param name="endSeconds">The end of the data, Unix seconds.</param>
    /// <param name="allowsCache">Whether the server may use its result cache.</param>
    public string PathAndQuery(long endSeconds, bool allowsCache = false)
    {
        string range = string.Create(CultureInfo.InvariantCulture, $"start={endSeconds - RangeSeconds}&end={endSeconds}");
        string request = Text.Split(' ', 2) switch
        {
            [['/', ..] path] => $"{path}?{range}",
            [['/', ..] path, string selector] => $"{path}?match%5B%5D={Uri.EscapeDataString(selector)}&{range}",
            ["SELECT" or "SHOW", _] => $"/query?db=bench&q={Uri.EscapeDataString(Statement(endSeconds))}",
            _ when StepSeconds == 0 => string.Create(CultureInfo.InvariantCulture, $"/api/v1/query?query={Uri.EscapeDataString(Text)}&time={endSeconds}"),
            _ => string.Create(CultureInfo.InvariantCulture, $"/api/v1/query_range?query={Uri.EscapeDataString(Text)}&{range}&step={StepSeconds}"),
        };
        return allowsCache ? request : $"{request}&nocache=1";
    }

    private string Statement(long endSeconds) => Text
        .Replace("$timeFilter", FormattableString.Invariant($"time >= {endSeconds - RangeSeconds}s AND time < {endSeconds}s"), StringComparison.Ordinal)
        .Replace("$interval", FormattableString.Invariant($"{StepSeconds}s"), StringComparison.Ordinal);
}
