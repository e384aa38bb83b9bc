using System.Buffers.Binary;
using Google.Protobuf;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Repair;
using Tsdb.Storage.State;

namespace Tsdb.Cluster.Repair;

/// <summary>Converts a <see cref="ContentDigest"/> to and from its message.</summary>
internal static class DigestMessages
{
    private const int HashBytes = 16;

    public static DigestReply ToMessage(ContentDigest digest) => new()
    {
        Days = { digest.Days.Select(day => new DayDigest { Day = day.Key, Hash = Encode(day.Value.Hash), Samples = day.Value.SampleCount }) },
        Shards = { digest.Shards.Select(Encode) },
        RetentionEdges = { digest.RetentionEdges.Select(edge => new RetentionEdge { MinTimeNs = edge.MinTimeNs, MaxTimeNs = edge.MaxTimeNs }) },
        State = { (digest.State ?? []).ToDictionary(kind => (uint)kind.Key, kind => Encode(kind.Value)) },
        LogsState = digest.State is not null,
    };

    public static ContentDigest ToDigest(DigestReply reply)
    {
        var digest = new ContentDigest { State = reply.LogsState ? reply.State.ToDictionary(kind => (StateKind)kind.Key, kind => Decode(kind.Value)) : null };
        foreach (DayDigest day in reply.Days)
        {
            digest.Days[day.Day] = (Decode(day.Hash), day.Samples);
        }

        for (int shard = 0; shard < VirtualShard.Count; shard++)
        {
            digest.Shards[shard] = Decode(reply.Shards[shard]);
        }

        digest.RetentionEdges.AddRange(reply.RetentionEdges.Select(edge => new TimeRange(edge.MinTimeNs, edge.MaxTimeNs)));
        return digest;
    }

    private static ByteString Encode(UInt128 hash)
    {
        Span<byte> bytes = stackalloc byte[HashBytes];
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, hash);
        return ByteString.CopyFrom(bytes);
    }

    private static UInt128 Decode(ByteString hash) => BinaryPrimitives.ReadUInt128LittleEndian(hash.Span);
}
