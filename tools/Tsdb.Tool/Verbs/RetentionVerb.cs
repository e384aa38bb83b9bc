using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb retention</c>: shows and ends a server's grace period of a shortened retention.</summary>
internal static class RetentionVerb
{
    private const string StatusPath = "api/v1/status/retention";
    private const string Unconfirmed = "\nThe restored retention policies expire nothing in this shard group until `tsdb retention apply` confirms them.";

    public static Command Create() => new("retention", "Show or delete what a shortened retention hides.") { Status(), Apply() };

    private static Command Status() => StatusCommand.Create(
        "status", "Show what can still be restored, and until when.", ServerOption.CreateForAdmin(), StatusPath,
        status => Console.WriteLine(Summarize(status) + (IsUnconfirmed(status) ? Unconfirmed : "")));

    private static Command Apply()
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        var command = new Command("apply", "End the grace period now.\nOn a primary, deletes the hidden data. This cannot be undone.") { server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            JsonElement status = await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Get, StatusPath, cancellationToken);
            await ServerConnection.SendAsync(
                parsed.GetValue(server)!, HttpMethod.Post, "api/v1/admin/retention/apply", Timeout.InfiniteTimeSpan, cancellationToken);
            Console.WriteLine($"Ended the grace period of {AmountOf(status)}.{(IsUnconfirmed(status) ? " Confirmed the retention policies." : "")}");
        });
        return command;
    }

    private static string Summarize(JsonElement status) => status.GetProperty("deadline").GetString() is { } deadline
        ? $"A shortened retention or size limit affects {AmountOf(status)}, which will be deleted from {deadline} on.\n"
            + $"To keep them, restore {string.Join(", ", status.GetProperty("settings").EnumerateArray())}."
        : "No data is in a grace period.";

    private static bool IsUnconfirmed(JsonElement status) => status.GetProperty("unconfirmedPolicies").GetBoolean();

    private static string AmountOf(JsonElement status) => string.Create(
        CultureInfo.InvariantCulture, $"about {status.GetProperty("samples").GetInt64():N0} samples ({status.GetProperty("bytes").GetInt64() / 1e6:N1} MB)");
}
