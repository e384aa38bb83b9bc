using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Storage.State;

namespace Tsdb.Cluster.Upgrade;

/// <summary>Copies the primary's whole state once to a replica whose own came from release 0.3.0, and so may differ.</summary>
/// <remarks>The lineage is a random record. Nodes with the same one started from the same state, and have had every change from the WAL since.</remarks>
internal static class StateLineage
{
    private static readonly StateRecord None = new(StateKind.Upgrade, TenantId.Default, "lineage"u8.ToArray(), null) { Shard = null };

    /// <summary>On the primary: starts a lineage if there is none, and returns it.</summary>
    public static byte[] Ensure(StateLog state)
    {
        lock (state.Gate)
        {
            StateRecord lineage = None with { Value = Of(state) ?? RandomNumberGenerator.GetBytes(16) };
            state.Apply(lineage);
            return lineage.Value;
        }
    }

    /// <summary>On a replica, before each stream.</summary>
    public static async Task AdoptAsync(StateLog state, Protocol.Following.FollowingClient primary, CancellationToken cancellationToken)
    {
        var records = new HashSet<StateRecord>(StateRecord.ByKey);
        using AsyncServerStreamingCall<StateBatch> call =
            primary.ReadState(new StateRequest { UnlessLineage = ByteString.CopyFrom(Of(state) ?? []) }, cancellationToken: cancellationToken);
        while (await call.ResponseStream.MoveNext(cancellationToken).ConfigureAwait(false))
        {
            records.UnionWith(StateCodec.Decode(call.ResponseStream.Current.Records.Span));
        }

        if (records.TryGetValue(None, out StateRecord? lineage))
        {
            state.Apply([None, .. state.List().Where(record => !records.Contains(record)).Select(record => record.AsRemoval())]);
            state.Apply(records.Append(lineage)); // last, so that an interrupted copy is repeated
        }
    }

    private static byte[]? Of(StateLog state) => state.Find(None.Kind, None.Tenant, None.Key);
}
