using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Schema;
using Tsdb.Storage.State;
using Tsdb.Storage.Tenants;

namespace Tsdb.Cluster.Following;

/// <summary>Resolves the state records in a divergent WAL tail, which is given as the last record of each key.</summary>
internal static class StateTail
{
    /// <summary>Replaces them by the primary's present records. Replaying the primary's WAL afterwards converges on its state.</summary>
    public static async Task RestoreAsync(
        StateLog state, IEnumerable<StateRecord> tail, Protocol.Following.FollowingClient primary, CancellationToken cancellationToken)
    {
        foreach (byte[] keys in StateCodec.Encode(tail.Select(record => record.AsRemoval())))
        {
            using AsyncServerStreamingCall<StateBatch> call =
                primary.ReadState(new StateRequest { Keys = UnsafeByteOperations.UnsafeWrap(keys) }, cancellationToken: cancellationToken);
            while (await call.ResponseStream.MoveNext(cancellationToken).ConfigureAwait(false))
            {
                state.Apply(StateCodec.Decode(call.ResponseStream.Current.Records.Span));
            }
        }
    }

    /// <summary>On the primary: applies an acknowledged tail as if it preceded this node's own changes. Fields keep the types of both.</summary>
    /// <param name="stored">This node's data.</param>
    /// <param name="tail">The other node's tail.</param>
    /// <param name="own">This node's changes since the WALs diverged; null if they are unknown, so that only missing records are added.</param>
    public static void Merge(StoredData stored, IEnumerable<StateRecord> tail, HashSet<StateRecord>? own)
    {
        HashSet<TenantId> deleted =
        [
            .. from record in own ?? []
               where record.Kind == StateKind.Incarnation
                   && !tail.Intersect([record], StateRecord.ByKey).Any(same => same.Value.SequenceEqual(record.Value))
               select record.Tenant,
        ];

        // Records without a virtual shard, such as retention decisions, describe the other node's data.
        foreach (StateRecord record in tail.Where(record => record.Shard is not null && !deleted.Contains(record.Tenant)))
        {
            lock (stored.State.Gate)
            {
                bool exists = stored.State.Find(record.Kind, record.Tenant, record.Key) is not null;
                bool isSuperseded = own?.Contains(record) ?? exists;
                stored.State.Apply(
                    record is { Kind: StateKind.Schema, Value: not null } && SchemaFile.Read(record) is { Change.Entry: FieldEntry } field
                    && (exists || !isSuperseded)
                        ? stored.Schema.Registrations(field)
                        : isSuperseded ? [] : [record]);
            }
        }
    }
}
