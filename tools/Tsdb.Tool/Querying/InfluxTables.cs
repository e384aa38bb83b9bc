using System.Text.Json;
using Spectre.Console;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Querying;

/// <summary>Formats an InfluxQL result as tables.</summary>
internal static class InfluxTables
{
    /// <summary>Returns one table for each run of series with the same tag keys and columns. The measurement is a column only if there are several.</summary>
    /// <param name="statement">An item of the response's <c>results</c>.</param>
    public static IEnumerable<Table> Of(JsonElement statement)
    {
        JsonElement[] all = Items(statement, "series");
        bool showsName = all.DistinctBy(NameOf).Skip(1).Any();
        var tables = new List<Table>();
        string[] header = [];
        foreach (JsonElement series in all)
        {
            (string Name, string Value)[] keys = [.. showsName ? [("name", NameOf(series))] : Array.Empty<(string, string)>(), .. TagsOf(series)];
            string[] columns = [.. keys.Select(key => key.Name), .. Items(series, "columns").Select(TextOf)];
            if (!columns.SequenceEqual(header))
            {
                header = columns;
                tables.Add(new Table().RoundedBorder().AddColumns([.. columns.Select(column => new TableColumn(new Text(column)))]));
            }

            foreach (JsonElement row in Items(series, "values"))
            {
                tables[^1].AddTextRow(Style.Plain, [.. keys.Select(key => key.Value), .. row.EnumerateArray().Select(TextOf)]);
            }
        }

        return tables;
    }

    /// <summary>Returns the items of an array, which a response omits if it is empty.</summary>
    public static JsonElement[] Items(JsonElement parent, string name) => parent.TryGetProperty(name, out JsonElement items) ? [.. items.EnumerateArray()] : [];

    private static string NameOf(JsonElement series) => series.TryGetProperty("name", out JsonElement name) ? TextOf(name) : "";

    private static IEnumerable<(string, string)> TagsOf(JsonElement series) =>
        series.TryGetProperty("tags", out JsonElement tags) ? tags.EnumerateObject().Select(tag => (tag.Name, TextOf(tag.Value))) : [];

    // Numbers keep their text, because a double cannot hold every integer.
    private static string TextOf(JsonElement cell) => cell.ValueKind is JsonValueKind.String or JsonValueKind.Null ? cell.GetString() ?? "" : cell.GetRawText();
}
