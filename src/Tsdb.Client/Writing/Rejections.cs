using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Tsdb.Client.Transport;
using Tsdb.Model.Records;

namespace Tsdb.Client.Writing;

/// <summary>Reads what the server rejected from its response to a write. Without a list of errors, that is the whole request.</summary>
internal static partial class Rejections
{
    public static PartialWriteException Of(ImportBatch batch, ApiResponse response) =>
        Of(batch.Count, response, root => batch.Count - root.GetProperty("written").GetInt64(), line => batch.SeriesOf(line)?.Labels.ToString());

    /// <param name="batch">The records.</param>
    /// <param name="response">The response.</param>
    /// <param name="isOfCall">True if the records have an index in a call.</param>
    public static PartialWriteException OfLines(RecordBatch batch, ApiResponse response, bool isOfCall)
    {
        PartialWriteException rejected = Of(batch.Count, response, CountLines, _ => null);
        if (FindReport(response) is not { } root || !root.TryGetProperty("duplicates", out JsonElement count) || count.GetInt64() < rejected.RejectedSamples)
        {
            return rejected;
        }

        string cause = $"{rejected.Errors[0].Series}: {rejected.Errors[0].Reason}";
        TsdbRecordException duplicate = isOfCall
            ? batch.DuplicatesRejected(rejected.RejectedSamples, root.GetProperty("errors")[0].GetProperty("line").GetInt64(), cause)
            : RecordBatch.DuplicateRejected("The record was rejected", cause);
        return new PartialWriteException(rejected.RejectedSamples, rejected.Errors, duplicate);
    }

    private static JsonElement? FindReport(ApiResponse response) =>
        response.FindObject() is { } root && root.TryGetProperty("written", out _) && root.TryGetProperty("errors", out _) ? root : null;

    // The member "written" counts numeric fields and the list of errors is truncated, so only the message has the number of lines.
    private static long CountLines(JsonElement root) =>
        RejectedLines().Match($"{root.GetProperty("error")}") is { Success: true } match
            ? long.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture)
            : 0;

    private static PartialWriteException Of(int count, ApiResponse response, Func<JsonElement, long> countRejected, Func<long, string?> seriesOf)
    {
        if (FindReport(response) is not { } root)
        {
            return new PartialWriteException(count, [], response.ToError());
        }

        // A series that a shard group rejected has no line number, and may be counted as written.
        RejectedSeries[] series =
        [
            .. root.GetProperty("errors").EnumerateArray().Select(error => new RejectedSeries(
                seriesOf(error.GetProperty("line").GetInt64()) ?? $"{error.GetProperty("text")}", $"{error.GetProperty("reason")}")),
        ];
        return new PartialWriteException(Math.Max(countRejected(root), series.Length), series, response.ToError());
    }

    [GeneratedRegex("^[a-z ]+: ([0-9]+) of [0-9]+ lines")]
    private static partial Regex RejectedLines();
}
