namespace Tsdb.EndToEnd.Tests;

/// <summary>What can happen to servers of a cluster.</summary>
internal enum ClusterFault
{
    /// <summary>One server ends at once, and is started again.</summary>
    Kill,

    /// <summary>One server's threads stop for seconds, as on a machine that swaps.</summary>
    Stop,

    /// <summary>All servers end at once, and are started again.</summary>
    KillAll,

    /// <summary>What one server sends to the others, and what they send to it, vanishes.</summary>
    Cut,

    /// <summary>What one server sends to the others vanishes; it hears them.</summary>
    Mute,

    /// <summary>What the others send to one server vanishes; they hear it.</summary>
    Deaf,

    /// <summary>Packets between servers take 50 ms.</summary>
    Delay,

    /// <summary>One packet in a hundred between servers is lost.</summary>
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

    /// <summary>A server is killed, and more of a block is corrupted than its parity restores.</summary>
    CorruptBlock,

    /// <summary>A server is killed, and its data directory is replaced with an earlier copy.</summary>
    Revert,

    /// <summary>A server is killed, and everything in its data directory but <c>cluster/</c> is deleted.</summary>
    Wipe,
}
