using System.Collections.Concurrent;
using Grpc.Core;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Membership;

/// <summary>Sends proposals to the Raft leader, which it finds by trying the members. Safe for concurrent use.</summary>
/// <param name="latest">The latest map, which is updated from each response.</param>
/// <param name="seeds">Returns seed addresses to try as well, since the map may have no members yet.</param>
/// <param name="channels">The channels to other nodes.</param>
/// <param name="time">The clock.</param>
internal sealed class RaftLeaderClient(LatestMap latest, Func<Uri[]> seeds, ClusterChannels channels, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<Uri, long> _failedAt = [];
    private volatile Uri? _leader;
    private volatile string _lastFailure = "";

    /// <summary>Why the last round of calls failed, in sentences; empty after a success.</summary>
    public string LastFailure => _lastFailure;

    /// <summary>Retries a call until a Raft leader has committed it.</summary>
    /// <param name="call">The call.</param>
    /// <param name="cancellationToken">Cancels the retries.</param>
    /// <exception cref="RpcException">The leader rejected the proposal.</exception>
    public async Task<ShardMap> ProposeAsync(Func<Members.MembersClient, CallOptions, AsyncUnaryCall<Decided>> call, CancellationToken cancellationToken)
    {
        while (true)
        {
            var failures = new List<string>();
            HashSet<Uri> tried = [];
            while (Candidates().FirstOrDefault(tried.Add) is { } address) // re-evaluated, to follow each redirect
            {
                if (await TryAsync(address, call, failures, cancellationToken).ConfigureAwait(false) is { } map)
                {
                    _lastFailure = "";
                    return map;
                }
            }

            _lastFailure = failures.Count > 0
                ? string.Join(' ', failures)
                : "No Raft leader is elected: too many voting members are down, or the Raft port (the cluster port + 1) may be blocked.";
            await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false);
        }
    }

    // Members that failed are tried last. Otherwise a caller whose timeout is shorter than the call timeout would never get past a paused member.
    private IEnumerable<Uri> Candidates()
    {
        IEnumerable<Uri> members = latest.Value.Voters.Select(member => member.Url);
        Uri?[] known = [_leader, .. members, .. seeds()];
        return known.OfType<Uri>().Distinct().OrderBy(_failedAt.GetValueOrDefault);
    }

    private async Task<ShardMap?> TryAsync(
        Uri address, Func<Members.MembersClient, CallOptions, AsyncUnaryCall<Decided>> call, List<string> failures, CancellationToken cancellationToken)
    {
        try
        {
            var options = new CallOptions(deadline: (time.GetUtcNow() + CallTimeout).UtcDateTime, cancellationToken: cancellationToken);
            Decided decided = await call(new Members.MembersClient(channels.To(address)), options).ConfigureAwait(false);
            _failedAt.TryRemove(address, out _);
            if (decided.Map.IsEmpty)
            {
                _leader = decided.Leader.Length > 0 ? new Uri($"https://{decided.Leader}") : null;
                return null;
            }

            ShardMap map = ShardMapFormat.Read(decided.Map.Span, address.Authority);
            latest.TryUpdate(map);
            _leader = address;
            return map;
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException && cancellationToken.IsCancellationRequested)
        {
            _failedAt[address] = time.GetTimestamp();
            throw;
        }
        catch (RpcException failure) when (failure.StatusCode != StatusCode.FailedPrecondition)
        {
            _failedAt[address] = time.GetTimestamp();
            _leader = null;
            failures.Add(CallFailure.Describe(address, failure));
            return null;
        }
    }
}
