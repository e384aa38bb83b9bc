using System.Globalization;
using System.Text.Json;
using Spectre.Console;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Querying;

/// <summary>Prints a PromQL result as a table.</summary>
internal static class QueryTable
{
    private const string TimeFormat = "yyyy-MM-dd HH:mm:ss.FFF";

    /// <summary>Prints one row for each series; a range's samples are summed up and drawn, histograms by their counts.</summary>
    /// <param name="reader">At the <c>data</c> of the response: resultType, then result.</param>
    /// <param name="console">The output.</param>
    public static async Task PrintAsync(JsonStreamReader reader, IAnsiConsole console)
    {
        string? type = null;
        await foreach (string member in reader.MembersAsync())
        {
            switch (member)
            {
                case "resultType":
                    type = (await reader.ReadAsync()).GetString();
                    break;
                case "result" when type is "matrix" or "vector":
                    var rows = new TableWriter(console, type == "matrix" ? ["series", "samples", "min", "max", "last", "at", ""] : ["series", "value", "at"]);
                    await foreach (long _ in reader.ItemsAsync())
                    {
                        await AddSeriesAsync(reader, rows);
                    }

                    rows.Finish();
                    break;
                case "result":
                    JsonElement sample = type is null ? throw new JsonException("The response has no resultType before its result.") : await reader.ReadAsync();
                    var single = new TableWriter(console, ["value", "at"]);
                    single.Add(Style.Plain, Value(sample), Time(sample));
                    single.Finish();
                    break;
                default:
                    await reader.SkipAsync();
                    break;
            }
        }
    }

    private static async Task AddSeriesAsync(JsonStreamReader reader, TableWriter table)
    {
        string name = "";
        List<string[]> rows = []; // a range may have both numbers and histograms
        await foreach (string member in reader.MembersAsync())
        {
            switch (member)
            {
                case "metric":
                    name = SeriesName.Of(await reader.ReadAsync());
                    break;
                case "value" or "histogram":
                    JsonElement sample = await reader.ReadAsync();
                    rows.Add([Value(sample), Time(sample)]);
                    break;
                case "values" or "histograms":
                    rows.Add(await SumUpAsync(reader));
                    break;
                default:
                    await reader.SkipAsync();
                    break;
            }
        }

        foreach (string[] cells in rows.Where(row => row.Length > 0))
        {
            table.Add(Style.Plain, [name, .. cells]);
        }
    }

    private static async Task<string[]> SumUpAsync(JsonStreamReader reader)
    {
        var values = new SampleSummary();
        JsonElement last = default;
        await foreach (long _ in reader.ItemsAsync())
        {
            last = await reader.ReadAsync();
            values.Add(Number(IsHistogram(last) ? last[1].GetProperty("count").GetString()! : Value(last)));
        }

        return values.Count == 0
            ? []
            : [values.Count.ToString(CultureInfo.InvariantCulture), Text(values.Min), Text(values.Max), Value(last), Time(last), values.Draw()];
    }

    private static bool IsHistogram(JsonElement sample) => sample[1].ValueKind == JsonValueKind.Object;

    private static string Value(JsonElement sample) =>
        IsHistogram(sample) ? $"{{count:{sample[1].GetProperty("count")} sum:{sample[1].GetProperty("sum")}}}" : sample[1].GetString()!;

    private static string Time(JsonElement sample) =>
        DateTimeOffset.UnixEpoch.AddSeconds(sample[0].GetDouble()).ToString(TimeFormat, CultureInfo.InvariantCulture);

    private static string Text(double value) => double.IsInfinity(value)
        ? (value > 0 ? "+Inf" : "-Inf")
        : value.ToString("G6", CultureInfo.InvariantCulture);

    private static double Number(string text) => text switch
    {
        "+Inf" => double.PositiveInfinity,
        "-Inf" => double.NegativeInfinity,
        _ => double.Parse(text, CultureInfo.InvariantCulture),
    };
}
