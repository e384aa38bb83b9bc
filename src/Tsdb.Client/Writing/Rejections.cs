using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Tsdb.Client.Transport;

namespace Tsdb.Client.Writing;

/// <summary>Reads what the server rejected from its response to a write. Without a list of errors, that is the whole request.</summary>
internal static partial class Rejections
{
    public static PartialWriteException Of(ImportBatch batch, ApiResponse response) =>
        Of(batch.Count, response, root => batch.Count - root.GetProperty("written").GetInt64(), line => batch.SeriesOf(line)?.Labels.ToString());

    // The member "written" counts numeric fields and the list of errors is truncated, so only the message has the number of lines.
    public static PartialWriteException OfLines(int count, ApiResponse response) => Of(
        count,
        response,
        root => RejectedLines().Match($"{root.GetProperty("error")}") is { Success: true } match
            ? long.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture)
            : 0,
        _ => null);

    private static PartialWriteException Of(int count, ApiResponse response, Func<JsonElement, long> countRejected, Func<long, string?> seriesOf)
    {
        if (response.FindObject() is not { } root || !root.TryGetProperty("written", out _) || !root.TryGetProperty("errors", out JsonElement errors))
        {
            return new PartialWriteException(count, [], response.ToError());
        }

        // A series that a shard group rejected has no line number, and may be counted as written.
        RejectedSeries[] series =
        [
            .. errors.EnumerateArray().Select(error => new RejectedSeries(
                seriesOf(error.GetProperty("line").GetInt64()) ?? $"{error.GetProperty("text")}", $"{error.GetProperty("reason")}")),
        ];
        return new PartialWriteException(Math.Max(countRejected(root), series.Length), series, response.ToError());
    }

    [GeneratedRegex("^[a-z ]+: ([0-9]+) of [0-9]+ lines")]
    private static partial Regex RejectedLines();
}
