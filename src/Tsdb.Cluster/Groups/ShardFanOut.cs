using Tsdb.Cluster.Placement;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Groups;

/// <summary>
/// Splits one request by the owners of its virtual shards. A part that meets a move or a failover is split again by the next map, so each shard is served
/// exactly once. Single use.
/// </summary>
/// <param name="context">This member.</param>
/// <param name="attempt">Serves some shards in a group; throws <see cref="GroupDownException"/> if the group cannot.</param>
/// <param name="cancellationToken">Cancels the waits between attempts.</param>
internal sealed class ShardFanOut(GroupContext context, Func<GroupView, ShardSet, Task> attempt, CancellationToken cancellationToken)
{
    private static readonly Backoff Retry = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(160));
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly long _started = context.Time.GetTimestamp();

    /// <summary>Receives the message about a group that is unavailable, which then is no error; null to fail.</summary>
    public Action<string>? Omit { get; init; }

    /// <summary>The placement that all parts must have, since it decides which series they cover; null if they may differ.</summary>
    /// <remarks>If the cluster changes to another, the request ends with an exception that <see cref="InOnePlacementAsync"/> handles.</remarks>
    public RowPlacement? Placement { get; init; }

    /// <summary>Runs a request with the present placement, and starts it again if that changes.</summary>
    public static async Task InOnePlacementAsync(GroupContext context, Func<RowPlacement, Task> request)
    {
        while (true)
        {
            try
            {
                await request(context.Map.Rows).ConfigureAwait(false);
                return;
            }
            catch (PlacementChangedException)
            {
                // The next attempt has the new one.
            }
        }
    }

    /// <summary>Runs the attempts concurrently, and completes when all have ended.</summary>
    /// <exception cref="UnavailableException">A group is unavailable. The others may have served their part.</exception>
    public Task RunAsync(ShardSet shards) => RunAsync(shards, attempts: 1);

    private Task RunAsync(ShardSet shards, int attempts)
    {
        ShardMap map = context.Map;
        if (Placement?.Equals(map.Rows) == false)
        {
            throw new PlacementChangedException();
        }

        GroupNumber own = context.GroupIn(map).Number;
        return Task.WhenAll(
            from owner in map.Owners.Parts
            let part = owner.Shards.Intersect(shards).In(map.Rows)
            where part.Count > 0
            orderby owner.Group == own // last, because it may be served on this thread
            select RunAsync(map.ViewOf(owner.Group), part, attempts));
    }

    private async Task RunAsync(GroupView group, ShardSet shards, int attempts)
    {
        try
        {
            await (group.Number == default ? throw new GroupDownException("", isTransient: false) : attempt(group, shards)).ConfigureAwait(false);
            return;
        }
        catch (GroupDownException down)
        {
            bool isFinal = !down.IsTransient || context.Health.FindOutage(group) is not null;
            if ((isFinal && context.Map.Version == group.Map.Version) || context.Time.GetElapsedTime(_started) > GroupHealth.FailoverTimeout)
            {
                string message = group.Number == default
                    ? $"The virtual shards {group.Map.Owners.ShardsOf(default)} have no owner."
                    : $"Shard group {group.Name} is unavailable: {down.Message}";
                (Omit ?? throw new UnavailableException(message, RetryAfter))(Model.Reading.ReadingNotes.PartialPrefix + message);
                return;
            }
        }

        TimeSpan delay = Retry.After(attempts);
        await context.Latest.WhenNewerThan(group.Map).WaitAsync(delay, context.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        await RunAsync(shards, attempts + 1).ConfigureAwait(false);
    }

    private sealed class PlacementChangedException : Exception;
}
