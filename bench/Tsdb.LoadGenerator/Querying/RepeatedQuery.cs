using System.Globalization;

namespace Tsdb.LoadGenerator.Querying;

/// <summary>A request that is sent repeatedly, parsed from <c>endpoint | query | parameters</c>.</summary>
/// <param name="Endpoint">The path under <c>/api/v1/</c>.</param>
/// <param name="Parameters">The form parameters, including the query.</param>
internal sealed record RepeatedQuery(string Endpoint, IReadOnlyList<KeyValuePair<string, string>> Parameters)
{
    private const string End = "END";      // placeholder for the end of the data in Unix seconds, with an optional offset
    private const string Nested = "NEST";  // placeholder for a number inside NestedPairs pairs of parentheses
    private const int NestedPairs = 10_000;

    /// <summary>Reads a query file, skipping empty lines and # comments.</summary>
    /// <param name="path">The file.</param>
    /// <param name="endSeconds">The end of the data, Unix seconds.</param>
    /// <exception cref="FormatException">A line is malformed.</exception>
    public static IReadOnlyList<RepeatedQuery> ReadFile(string path, long endSeconds) =>
        [.. File.ReadLines(path).Where(line => line.Length > 0 && line[0] != '#').Select(line => Parse(line, endSeconds))];

    private static RepeatedQuery Parse(string line, long endSeconds)
    {
        // The query may contain the separator; the endpoint and the parameters cannot.
        int first = line.IndexOf('|', StringComparison.Ordinal);
        int last = line.LastIndexOf('|');
        if (first == last)
        {
            throw new FormatException($"Expected endpoint | PromQL | parameters, not \"{line}\".");
        }

        string text = line[(first + 1)..last].Trim();
        string query = text == Nested ? new string('(', NestedPairs) + "1" + new string(')', NestedPairs) : text;
        IEnumerable<KeyValuePair<string, string>> fields = line[(last + 1)..]
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(field => field.Split('=', 2))
            .Select(field => KeyValuePair.Create(field[0], Value(field[^1], endSeconds)));
        return new RepeatedQuery(line[..first].Trim(), [KeyValuePair.Create("query", query), .. fields]);
    }

    private static string Value(string text, long endSeconds) => text.StartsWith(End, StringComparison.Ordinal)
        ? (endSeconds + (text.Length == End.Length ? 0 : long.Parse(text[End.Length..], CultureInfo.InvariantCulture))).ToString(CultureInfo.InvariantCulture)
        : text;
}
