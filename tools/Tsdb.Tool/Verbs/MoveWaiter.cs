using System.Net;
using System.Text.Json;
using Spectre.Console;
using Tsdb.Tool.Http;
using Tsdb.Tool.Querying;

namespace Tsdb.Tool.Verbs;

/// <summary>Polls the cluster status until the planned moves have finished, and prints their progress. Used once.</summary>
/// <param name="server">A node of the cluster.</param>
/// <param name="console">Receives the progress.</param>
/// <param name="time">The clock.</param>
internal sealed class MoveWaiter(Uri server, IAnsiConsole console, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(10); // between lines that differ only in the bytes received
    private static readonly TimeSpan MaxOutage = TimeSpan.FromMinutes(5); // covers a restart with a long WAL replay

    private readonly HashSet<string> _reportedProblems = [];
    private string? _reportedState;
    private long _reportedAt;

    /// <summary>Returns the exit code: 0 when no moves are left, and 1 if the plan was canceled or the server stays unavailable.</summary>
    /// <param name="planVersion">The version of the shard map that has the plan.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the moves.</param>
    /// <exception cref="HttpRequestException">The server rejects the request, for example because the access token was revoked.</exception>
    public async Task<int> WaitAsync(long planVersion, CancellationToken cancellationToken)
    {
        while (await ReadStatusAsync(cancellationToken) is { } status)
        {
            if (status.TryGetProperty("canceledVersion", out JsonElement canceled) && canceled.GetInt64() > planVersion)
            {
                console.WriteLine("The moves were canceled.");
                return 1;
            }

            // A node that has yet to receive the plan also lists no moves.
            if (status.GetProperty("mapVersion").GetInt64() >= planVersion)
            {
                JsonElement[] moves = [.. status.GetProperty("moves").EnumerateArray()];
                if (moves.Length == 0)
                {
                    console.WriteLine("All moves have finished.");
                    return 0;
                }

                Report(moves, status.GetProperty("missing").EnumerateArray().Select(problem => problem.GetString()!));
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        console.WriteLine($"Stopped waiting: {server} has been unavailable for {MaxOutage.TotalMinutes} min. The moves were not canceled.");
        return 1;
    }

    // Retries during an outage; null if it lasts too long.
    private async Task<JsonElement?> ReadStatusAsync(CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        for (bool isFirst = true; time.GetElapsedTime(start) < MaxOutage; isFirst = false)
        {
            string reason = "It is not a member of a cluster.";
            try
            {
                JsonElement status = await ServerConnection.SendAsync(server, HttpMethod.Get, "api/v1/status/cluster", cancellationToken);
                if (status.TryGetProperty("moves", out _))
                {
                    return status;
                }
            }
            catch (Exception failure) when (IsTransient(failure))
            {
                reason = failure.Message;
            }

            if (isFirst)
            {
                console.WriteLine($"Cannot read the status from {server}; retrying. {reason}");
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        return null;
    }

    // A proxy in front of a stopped server responds with a page that is not JSON.
    private static bool IsTransient(Exception failure) => failure
        is HttpRequestException { StatusCode: null or HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError }
        or JsonException
        or TaskCanceledException { InnerException: TimeoutException };

    private void Report(JsonElement[] moves, IEnumerable<string> problems)
    {
        JsonElement[] started = [.. moves.Where(move => PhaseOf(move) != "planned")];
        int left = moves.Where(move => PhaseOf(move) is not ("committed" or "aborted")).Sum(move => move.GetProperty("shards").GetInt32());
        string state = string.Join(' ', moves.Select(move => $"{move.GetProperty("ranges")} {PhaseOf(move)}"));
        bool isRepeated = state == _reportedState;
        if (isRepeated && time.GetElapsedTime(_reportedAt) < ReportInterval)
        {
            return;
        }

        (_reportedState, _reportedAt) = (state, time.GetTimestamp());
        console.WriteLine(string.Join("; ", started.Select(Describe).Prepend($"{left} virtual shard(s) left")));

        // A move waits without an error of its own while a node is unreachable or out of sync.
        foreach (string problem in isRepeated ? problems.Where(_reportedProblems.Add) : [])
        {
            console.WriteLine($"  {problem}");
        }
    }

    private static string Describe(JsonElement move) =>
        $"{ShardTable.RangesOf(move)} to {move.GetProperty("to")}: {PhaseOf(move)}, {ShardTable.BytesOf(move)}"
        + (move.TryGetProperty("error", out JsonElement error) ? $" (retrying: {error})" : "");

    private static string PhaseOf(JsonElement move) => move.GetProperty("phase").GetString()!;
}
