namespace Tsdb.Cluster.Discovery;

/// <summary>The type of a gossip message. The values are part of the wire format.</summary>
internal enum MessageKind : byte
{
    /// <summary>The version of the sender's latest shard map.</summary>
    KnownVersion = 1,

    /// <summary>A shard map that is newer than the receiver's.</summary>
    ShardMap = 2,
}
