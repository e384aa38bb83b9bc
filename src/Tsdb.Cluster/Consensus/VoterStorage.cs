using System.Net;
using DotNext.Buffers;
using DotNext.Net;
using DotNext.Net.Cluster.Consensus.Raft.Membership;

namespace Tsdb.Cluster.Consensus;

/// <summary>Stores the Raft configuration (the voters' addresses) in a file, in DotNext's format.</summary>
internal sealed class VoterStorage(string path) : PersistentClusterConfigurationStorage<EndPoint>(path)
{
    /// <inheritdoc/>
    protected override void Encode(EndPoint address, ref BufferWriterSlim<byte> writer) => writer.WriteEndPoint(address);

    /// <inheritdoc/>
    protected override EndPoint Decode(ref SequenceReader reader) => reader.ReadEndPoint();
}
