using Google.Protobuf;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Query.Errors;
using Tsdb.Query.Syntax;
using Kind = Tsdb.Cluster.Protocol.ShardFailure.Types.Kind;

namespace Tsdb.Cluster.Groups;

/// <summary>Carries the errors of a shard group to the node that received the client's request.</summary>
internal static class ShardFailures
{
    /// <summary>Converts an error. A primary whose disk is full, missing or failing resigns, so these are retried like a failover.</summary>
    public static ShardFailure Of(TsdbException error) => new()
    {
        Kind = error switch
        {
            UnavailableException { IsFailover: true } or UnavailableException { NeedsRestart: true } or { InnerException: IOException } => Kind.Retry,
            UnavailableException => Kind.Unavailable,
            { ErrorCode: TsdbErrorCode.CorruptData } => Kind.Corrupt,
            LimitExceededException or QueryExecutionException or UnsupportedQueryException or QuerySyntaxException => Kind.Execution,
            _ => Kind.Internal,
        },
        Message = error.Message,
        RetryAfterMs = (long)((error as UnavailableException)?.RetryAfter.TotalMilliseconds ?? 0),
        Limit = error is LimitExceededException limit ? new ExceededLimit { What = limit.What, Value = limit.Limit, Setting = limit.Setting } : null,
    };

    /// <summary>Rejects a request that was routed by another map than this node's, and lets the node with the older one catch up.</summary>
    public static ShardFailure Misrouted(GroupContext context, long callerVersion, string reason)
    {
        ShardMap map = context.Map;
        if (callerVersion > map.Version)
        {
            context.Node.Settings.StartRefresh(CancellationToken.None);
        }

        return new ShardFailure
        {
            Kind = Kind.Retry,
            Message = reason,
            Map = callerVersion < map.Version ? UnsafeByteOperations.UnsafeWrap(ShardMapFormat.Write(map)) : ByteString.Empty,
        };
    }

    /// <summary>Converts a failure back, and adopts its map.</summary>
    public static Exception ToException(this ShardFailure failure, GroupContext context, string group)
    {
        if (!failure.Map.IsEmpty)
        {
            context.Latest.TryUpdate(ShardMapFormat.Read(failure.Map.Span, $"a response of shard group {group}"));
        }

        return failure.Kind switch
        {
            Kind.Retry or Kind.Stale => new GroupDownException(failure.Message, isTransient: failure.Kind == Kind.Retry),
            Kind.Unavailable => new UnavailableException($"Shard group {group}: {failure.Message}", TimeSpan.FromMilliseconds(failure.RetryAfterMs)),
            Kind.Execution when failure.Limit is { } limit => new LimitExceededException(limit.What, limit.Value, limit.Setting),
            Kind.Execution => new QueryExecutionException(failure.Message),
            Kind.Corrupt => new QueryExecutionException($"{failure.Message} (shard group {group})") { ErrorCode = TsdbErrorCode.CorruptData },
            _ => new ClusterException($"Shard group {group}: {failure.Message}"),
        };
    }
}
