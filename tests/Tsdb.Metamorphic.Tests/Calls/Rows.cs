using System.Text.Json;
using System.Text.RegularExpressions;
using Snappier;
using Tsdb.Testing.Forwarding;
using Tsdb.Testing.RemoteRead;

namespace Tsdb.Metamorphic.Tests.Calls;

/// <summary>Turns each kind of response into rows of text. A row has all that identifies it, and omits its nulls.</summary>
internal static partial class Rows
{
    public static IEnumerable<string> OfSql(Reply reply) => JsonElement.Parse(reply.Body).EnumerateArray().Select(row =>
        Cells(row.EnumerateObject().Select(cell => (cell.Name, cell.Value))));

    public static IEnumerable<string> OfInfluxQL(Reply reply) => JsonElement.Parse(reply.Body).GetProperty("results").EnumerateArray().SelectMany(result =>
        result.TryGetProperty("error", out JsonElement error) ? [$"error: {error}"] :
        from series in Items(result, "series")
        let columns = Items(series, "columns").Select(column => column.ToString()).ToArray()
        from row in Items(series, "values")
        select $"{Member(series, "name")} {Member(series, "tags")} {Cells(columns.Zip(row.EnumerateArray()))}");

    public static IEnumerable<string> OfPromQL(Reply reply) =>
        from series in Items(JsonElement.Parse(reply.Body).GetProperty("data"), "result")
        from member in series.EnumerateObject()
        where member.Name != "metric"
        from point in member.Name is "values" or "histograms" ? [.. member.Value.EnumerateArray()] : new[] { member.Value }
        select $"{Member(series, "metric")} {point}";

    public static IEnumerable<string> OfList(Reply reply) => Items(JsonElement.Parse(reply.Body), "data").Select(item => item.ToString());

    /// <summary>Joins the lines of a row, since an export divides a wide one.</summary>
    public static IEnumerable<string> OfLineProtocol(Reply reply) =>
        from line in Exports.RowsOf(LinesOf(reply))
        let point = Point().Match(line)
        group point.Groups["field"].Captures by point.Success ? (point.Groups["key"].Value, point.Groups["time"].Value) : (line, "") into row
        let fields = row.SelectMany(captures => captures).Select(field => field.Value).Order(StringComparer.Ordinal)
        select $"{row.Key.Item1} {string.Join(',', fields)} {row.Key.Item2}";

    /// <summary>Returns true for a row of <see cref="OfLineProtocol"/> that creates a database or a policy.</summary>
    public static bool IsDeclaration(string row) => row.Contains(" CREATE ", StringComparison.Ordinal);

    public static IEnumerable<string> OfJsonLines(Reply reply) => LinesOf(reply).Select(line => JsonElement.Parse(line)).SelectMany(line =>
        line.TryGetProperty("typed", out _) || line.TryGetProperty("schema", out _) ? [line.GetRawText()] :
        from sample in Items(line, "timestamps").Zip(Items(line, "values").Concat(Items(line, "histograms"))).Index()
        select $"{Member(line, "metric")} {sample.Item.First}+{Items(line, "nanos").Select(own => own.GetInt32()).ElementAtOrDefault(sample.Index)} "
            + sample.Item.Second);

    public static IEnumerable<string> OfCsv(Reply reply)
    {
        string[][] lines = [.. LinesOf(reply).Select(line => line.TrimEnd('\r').Split(','))];
        return lines.Skip(1).Select(row => string.Join(' ', lines[0].Zip(row).Where(cell => cell.Second != "").Select(cell => $"{cell.First}={cell.Second}")));
    }

    public static IEnumerable<string> OfRemoteRead(Reply reply) =>
        from result in ReadResponse.Parser.ParseFrom(Snappy.DecompressToArray(reply.Body)).Results.Index()
        from series in result.Item.Timeseries
        from sample in series.Samples.Concat<object>(series.Histograms)
        select $"{result.Index} {string.Join(',', series.Labels.Select(label => $"{label.Name}={label.Value}"))} {sample}";

    private static string[] LinesOf(Reply reply) => reply.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static JsonElement[] Items(JsonElement owner, string name) => owner.TryGetProperty(name, out JsonElement list) ? [.. list.EnumerateArray()] : [];

    private static string Member(JsonElement owner, string name) => owner.TryGetProperty(name, out JsonElement value) ? value.ToString() : "";

    private static string Cells(IEnumerable<(string Name, JsonElement Value)> cells) =>
        string.Join(' ', cells.Where(cell => cell.Value.ValueKind != JsonValueKind.Null).Select(cell => $"{cell.Name}={cell.Value.GetRawText()}"));

    [GeneratedRegex("""^(?<key>\S+ \S+) (?:(?<field>\w+=(?:"(?:[^"\\]|\\.)*"|[^, ]+)),?)+ (?<time>\d+)$""")]
    private static partial Regex Point();
}
