using System.Globalization;
using System.Text.Json;

namespace Tsdb.Tool.Display;

/// <summary>Formats the response of <c>/api/v1/admin/cluster/verify</c>.</summary>
internal static class VerifyReportText
{
    private const int MaxListed = 20;

    /// <summary>Returns the lines that report what was compared and the result.</summary>
    public static IEnumerable<string> Of(JsonElement report)
    {
        string[] days = Texts(report, "comparedDays");
        string through = $"{report.GetProperty("through")} (1 minute before the start)";
        yield return days.Length == 0
            ? $"Compared no samples up to {through}."
            : $"Compared the samples of {days.Length} day(s), {days[0]} to {days[^1]}, up to {through}.";
        yield return "Never compared: rollups, and state that changes during the run.";
        if (Texts(report, "retentionDays") is { Length: > 0 } cut)
        {
            yield return $"Skipped at the retention boundary: {List(cut)}.";
        }

        if (Texts(report, "changingDays") is { Length: > 0 } changing)
        {
            yield return $"Compared only in part because of concurrent writes or deletions: {List(changing)}.";
        }

        if (report.GetProperty("members").EnumerateArray().Count(member => member.GetProperty("isPrimary").GetBoolean()) > 1)
        {
            yield return "Nodes are compared within their shard group. Different groups have different samples.";
        }

        foreach (JsonElement member in report.GetProperty("members").EnumerateArray())
        {
            yield return Describe(member);
        }

        JsonElement[] differences = [.. report.GetProperty("differences").EnumerateArray()];
        foreach (JsonElement difference in differences.Take(MaxListed))
        {
            string shown = ShardRanges.Shorten(difference.GetProperty("shards").GetString()!);
            yield return $"Difference on {difference.GetProperty("day")} at {List(Texts(difference, "minority"))}, in virtual shard(s) {shown}.";
        }

        string[] schemas = report.TryGetProperty("schemaDifferences", out _) ? Texts(report, "schemaDifferences") : [];
        if (schemas.Length > 0)
        {
            yield return $"The schema or other state differs at {List(schemas)}.";
        }

        yield return schemas.Length > 0 && differences.Length == 0 ? "No differences in the samples." : Conclude(report, differences.Length);
    }

    private static string Describe(JsonElement member)
    {
        string name = $"  {member.GetProperty("address")}  {(member.GetProperty("isPrimary").GetBoolean() ? "primary" : "replica")}";
        return member.TryGetProperty("error", out JsonElement error)
            ? $"{name}  not compared: {error}"
            : string.Create(CultureInfo.InvariantCulture, $"{name}  {member.GetProperty("digest")}  {member.GetProperty("samples").GetInt64():N0} samples");
    }

    private static string Conclude(JsonElement report, int differences)
    {
        if (differences == 0)
        {
            return !report.GetProperty("isConsistent").GetBoolean() ? "Not every data node could be compared."
                : Texts(report, "comparedDays") is [] ? "No samples were compared. The schema and other state are equal."
                : "No differences.";
        }

        string next = report.TryGetProperty("resyncing", out JsonElement address) ? $"Requested a full resync of {address}; verify again when it is in sync."
            : report.TryGetProperty("repairError", out JsonElement error) ? $"Not repaired: {error}"
            : "--repair starts a full resync of the node in the minority.";
        return $"Found {differences} difference(s). {next}";
    }

    private static string[] Texts(JsonElement parent, string name) => [.. parent.GetProperty(name).EnumerateArray().Select(text => text.GetString()!)];

    private static string List(string[] texts) =>
        string.Join(", ", texts.Take(MaxListed)) + (texts.Length > MaxListed ? $" and {texts.Length - MaxListed} more" : "");
}
