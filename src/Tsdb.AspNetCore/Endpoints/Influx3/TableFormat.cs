using Tsdb.AspNetCore.Endpoints.Influx3.Tables;
using Tsdb.AspNetCore.Transport.Requests;

namespace Tsdb.AspNetCore.Endpoints.Influx3;

/// <summary>A response format of InfluxDB 3's query APIs.</summary>
/// <param name="Name">The value of the parameter <c>format</c>.</param>
/// <param name="ContentType">The content type.</param>
/// <param name="Open">Creates the writer, given the messages so far.</param>
internal sealed record TableFormat(string Name, string ContentType, Func<HttpResponse, ResultLayout, TableMessages, ITableWriter> Open)
{
    public const string JsonLinesType = "application/jsonl";

    /// <summary>Returns the formats of HTTP. An application has no Arrow, which needs a library.</summary>
    public static TableFormat[] All(TableFormat? arrow) =>
    [
        new("json", "application/json", (response, layout, _) => new JsonTableWriter(response, layout, asLines: false)),
        new("jsonl", JsonLinesType, (response, layout, _) => new JsonTableWriter(response, layout, asLines: true)),
        new("csv", "text/csv", (response, layout, _) => new CsvTableWriter(response, layout)),
        new("pretty", "text/plain; charset=utf-8", (response, layout, _) => new PrettyTableWriter(response, layout)),
        .. arrow is null ? (TableFormat[])[] : [arrow],
        new("typed", JsonLinesType, (response, layout, messages) => new TypedTableWriter(response, layout, messages)),
    ];

    /// <summary>Returns the format that a request names, or else the first one that it accepts.</summary>
    /// <exception cref="RequestException">The format is not supported.</exception>
    public static TableFormat Of(HttpRequest request, RequestParameters parameters, TableFormat[] formats)
    {
        string name = parameters.Find("format")
            ?? request.Headers.Accept.ToString().Split(',').Select(accepted => NameOf(accepted, formats)).FirstOrDefault(one => one is not null)
            ?? "json";
        return Array.Find(formats, format => format.Name == (name == "json_lines" ? "jsonl" : name))
            ?? throw RequestException.InvalidParameter("format", $"expected {string.Join(", ", formats.Select(format => format.Name))}, got \"{name}\"");
    }

    private static string? NameOf(string accepted, TableFormat[] formats) => accepted.Split(';')[0].Trim() switch
    {
        "application/vnd.apache.parquet" => "parquet",
        var type => Array.Find(formats, format => format.ContentType.Split(';')[0].Equals(type, StringComparison.OrdinalIgnoreCase))?.Name,
    };
}
