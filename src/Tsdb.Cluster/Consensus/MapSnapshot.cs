using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Tsdb.Cluster.Consensus;

/// <summary>The shard map as of a Raft log entry. It replaces all entries up to and including that one.</summary>
/// <param name="Index">The entry's index in the Raft log.</param>
/// <param name="Term">The entry's term.</param>
/// <param name="Map">The serialized map.</param>
internal sealed record MapSnapshot(long Index, long Term, byte[] Map) : ISnapshot
{
    private int _transfers;

    /// <summary>How often it was sent to a follower since this was last reset.</summary>
    public int Transfers
    {
        get => Volatile.Read(ref _transfers);
        set => Volatile.Write(ref _transfers, value);
    }

    bool IDataTransferObject.IsReusable => true;

    long? IDataTransferObject.Length => Map.Length;

    bool IDataTransferObject.TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = Transfer();
        return true;
    }

    ValueTask IDataTransferObject.WriteToAsync<TWriter>(TWriter writer, CancellationToken token) => writer.Invoke(Transfer(), token);

    private byte[] Transfer()
    {
        Interlocked.Increment(ref _transfers);
        return Map;
    }
}
