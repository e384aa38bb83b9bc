using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace Tsdb.Tool.Exporting;

/// <summary>The fields of line protocol whose values an export of PromQL series omits or may round. Immutable.</summary>
/// <param name="Strings">The string fields, as <c>measurement.field</c>.</param>
/// <param name="HasIntegers">Whether there are integer fields.</param>
internal sealed record TypedFields(IReadOnlyList<string> Strings, bool HasIntegers)
{
    private const int MaxNames = 10;

    /// <summary>Asks a server for the fields of all its databases.</summary>
    public static async Task<TypedFields> ListAsync(HttpClient client, CancellationToken cancellationToken)
    {
        var fields = new List<(string Name, string Type)>();
        foreach (string database in (await ShowAsync(client, "DATABASES", "", cancellationToken)).Select(row => (string)row.Cells[0]!).Prepend(""))
        {
            fields.AddRange(
                from row in await ShowAsync(client, "FIELD KEYS", database, cancellationToken)
                select ($"{row.Series}.{row.Cells[0]}", (string)row.Cells[1]!));
        }

        return new TypedFields(
            [.. fields.Where(field => field.Type == "string").Select(field => field.Name).Distinct()],
            fields.Any(field => field.Type is "integer" or "unsigned"));
    }

    /// <summary>A sentence for each kind of loss; none if nothing is lost.</summary>
    /// <param name="wideValues">How many exported values are 2^53 or more in magnitude.</param>
    public IEnumerable<string> Describe(long wideValues)
    {
        if (Strings.Count > 0)
        {
            yield return $"String fields omitted: {Strings.Count}, including {string.Join(", ", Strings.Take(MaxNames))}. To export them, use --format lp.";
        }

        if (HasIntegers && wideValues > 0)
        {
            yield return $"Values of 2^53 or more, which are rounded if they are integers: {wideValues}. For exact integers, use --format lp.";
        }
    }

    private static async Task<IEnumerable<(string? Series, JsonNode Cells)>> ShowAsync(
        HttpClient client, string what, string database, CancellationToken cancellationToken)
    {
        var uri = new Uri($"query?q=SHOW {what}&db={Uri.EscapeDataString(database)}", UriKind.Relative);
        using HttpResponseMessage response = await client.GetAsync(uri, cancellationToken);
        await ExportDownload.EnsureSuccessAsync(response, cancellationToken);
        JsonNode? body = await response.Content.ReadFromJsonAsync<JsonNode>(cancellationToken);
        return from series in body?["results"]?[0]?["series"]?.AsArray() ?? []
               from cells in series["values"]?.AsArray() ?? []
               select ((string?)series["name"], cells);
    }
}
