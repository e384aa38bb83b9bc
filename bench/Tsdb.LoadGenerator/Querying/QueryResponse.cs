using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Tsdb.LoadGenerator.Querying;

/// <summary>A PromQL or InfluxQL result, keyed by series so that their order does not matter.</summary>
internal sealed class QueryResponse
{
    private readonly Dictionary<string, List<(decimal Time, double Value)>> _series = [];

    public int SeriesCount => _series.Count;

    /// <summary>Parses a response.</summary>
    /// <param name="json">The body of a vector or matrix response, or of the response to one InfluxQL statement.</param>
    /// <exception cref="FormatException">The response is none of these, or the statement failed.</exception>
    public static QueryResponse Parse(ReadOnlyMemory<byte> json)
    {
        var response = new QueryResponse();
        using JsonDocument document = JsonDocument.Parse(json);
        if (document.RootElement.TryGetProperty("results", out JsonElement results))
        {
            JsonElement tables = results[0].TryGetProperty("series", out JsonElement found) ? found : throw new FormatException($"No rows: {results}");
            foreach (JsonElement table in tables.EnumerateArray())
            {
                response.AddTable(table);
            }

            return response;
        }

        if (!document.RootElement.TryGetProperty("data", out JsonElement data) || data.GetProperty("result").ValueKind != JsonValueKind.Array)
        {
            throw new FormatException("The response contains neither a vector nor a matrix.");
        }

        foreach (JsonElement series in data.GetProperty("result").EnumerateArray())
        {
            IEnumerable<string> labels = series.GetProperty("metric").EnumerateObject().Select(label => $"{label.Name}={label.Value}");
            JsonElement[] points = series.TryGetProperty("values", out JsonElement values)
                ? [.. values.EnumerateArray()]
                : [series.GetProperty("value")];
            response._series.Add(string.Join(',', labels.Order(StringComparer.Ordinal)), [.. points.Select(Point)]);
        }

        return response;
    }

    /// <summary>Describes the first difference between two results, or returns null if they are equal within the relative tolerance.</summary>
    public string? FindDifference(QueryResponse other, double tolerance)
    {
        if (_series.Count != other._series.Count)
        {
            return $"{_series.Count} series, the other {other._series.Count}";
        }

        foreach ((string labels, List<(decimal Time, double Value)> points) in _series)
        {
            if (!other._series.TryGetValue(labels, out List<(decimal Time, double Value)>? others))
            {
                return $"the other has no {{{labels}}}";
            }

            if (points.Count != others.Count)
            {
                return $"{{{labels}}} has {points.Count} points, the other {others.Count}";
            }

            for (int i = 0; i < points.Count; i++)
            {
                if (points[i].Time != others[i].Time || !AreClose(points[i].Value, others[i].Value, tolerance))
                {
                    return string.Create(
                        CultureInfo.InvariantCulture,
                        $"{{{labels}}} has {points[i].Value:R} at {points[i].Time}, the other {others[i].Value:R} at {others[i].Time}");
                }
            }
        }

        return null;
    }

    // Each numeric column is a series. The strings of a row are labels, because rows with the same time may be in any order.
    // A row without numbers, or without a time as in SHOW, is compared as a 0, or at time 0.
    private void AddTable(JsonElement table)
    {
        IEnumerable<string> tags = table.TryGetProperty("tags", out JsonElement found) ? found.EnumerateObject().Select(tag => $"{tag.Name}={tag.Value}") : [];
        string name = string.Join(',', tags.Prepend(table.GetProperty("name").GetString()));
        string[] columns = [.. table.GetProperty("columns").EnumerateArray().Select(column => column.GetString()!)];
        int timeColumns = columns[0] == "time" ? 1 : 0;
        foreach (JsonElement row in table.GetProperty("values").EnumerateArray())
        {
            decimal time = timeColumns == 0 ? 0
                : row[0].ValueKind == JsonValueKind.Number ? row[0].GetDecimal()
                : (decimal)(row[0].GetDateTimeOffset() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerSecond;
            ILookup<bool, (string Column, JsonElement Value)> cells =
                columns.Zip(row.EnumerateArray()).Skip(timeColumns).ToLookup(cell => cell.Second.ValueKind is JsonValueKind.Number or JsonValueKind.Null);
            string labels = string.Join(',', cells[false].Select(cell => $"{cell.Column}={cell.Value}").Prepend(name));
            IEnumerable<(string, double)> numbers =
                cells[true].Select(cell => (cell.Column, cell.Value.ValueKind == JsonValueKind.Null ? double.NaN : cell.Value.GetDouble()));
            foreach ((string column, double value) in numbers.DefaultIfEmpty(("", 0)))
            {
                (CollectionsMarshal.GetValueRefOrAddDefault(_series, $"{labels},{column}", out _) ??= []).Add((time, value));
            }
        }
    }

    private static bool AreClose(double left, double right, double tolerance) =>
        left.Equals(right) || (double.IsFinite(left - right) && Math.Abs(left - right) <= tolerance * Math.Max(Math.Abs(left), Math.Abs(right)));

    private static (decimal Time, double Value) Point(JsonElement point) => (point[0].GetDecimal(), Number(point[1].GetString()!));

    private static double Number(string text) => text switch
    {
        "+Inf" => double.PositiveInfinity,
        "-Inf" => double.NegativeInfinity,
        _ => double.Parse(text, CultureInfo.InvariantCulture),
    };
}
