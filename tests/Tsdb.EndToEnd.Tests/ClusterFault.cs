namespace Tsdb.EndToEnd.Tests;

/// <summary>The kinds of fault injected into a cluster.</summary>
internal enum ClusterFault
{
    /// <summary>One server is killed and restarted.</summary>
    Kill,

    /// <summary>One server is suspended (SIGSTOP) for seconds, as on a machine that swaps.</summary>
    Stop,

    /// <summary>All servers are killed and restarted.</summary>
    KillAll,

    /// <summary>All packets between one server and the others are dropped.</summary>
    Cut,

    /// <summary>Packets from one server to the others are dropped; it still receives theirs.</summary>
    Mute,

    /// <summary>Packets from the others to one server are dropped; they still receive its packets.</summary>
    Deaf,

    /// <summary>Packets between servers are delayed by 50 ms.</summary>
    Delay,

    /// <summary>1% of the packets between servers are dropped.</summary>
    Loss,

    /// <summary>A running server's disk is full.</summary>
    FullDisk,

    /// <summary>A running server's data directory is moved away, and later back.</summary>
    MovedDirectory,

    /// <summary>A copy of a running server's data directory is started at another address.</summary>
    Clone,

    /// <summary>A server is killed, and a bit flips in any record of a shard's newest WAL segment.</summary>
    WalFlip,

    /// <summary>A server is killed, and a bit flips in one of the last WAL records of a shard, where it looks like a torn write.</summary>
    WalTailFlip,

    /// <summary>A server is killed, and a block is corrupted beyond what its parity can repair.</summary>
    CorruptBlock,

    /// <summary>A server is killed, and its data directory is replaced with an earlier copy.</summary>
    Revert,

    /// <summary>A server is killed, and everything in its data directory but <c>cluster/</c> is deleted.</summary>
    Wipe,
}
