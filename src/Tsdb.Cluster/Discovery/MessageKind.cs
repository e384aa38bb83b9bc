namespace Tsdb.Cluster.Discovery;

/// <summary>What a message between members says. The numbers are part of the format of messages.</summary>
internal enum MessageKind : byte
{
    /// <summary>The version of the newest shard map that the sender knows.</summary>
    KnownVersion = 1,

    /// <summary>A shard map that the receiver did not know.</summary>
    ShardMap = 2,

    /// <summary>The sender is alive. Sent only to a Raft leader of release 0.2.0, which has no other failure detection.</summary>
    Heartbeat = 3,
}
