namespace Tsdb.Cluster.Placement;

/// <summary>The phase of a move. The values are part of the shard map format, and increase during a move unless a fence times out.</summary>
internal enum MovePhase : byte
{
    /// <summary>The destination copies the stored samples.</summary>
    Copying = 1,

    /// <summary>The destination applies the source's WAL from before the copy on.</summary>
    Following = 2,

    /// <summary>The source rejects reads and writes of the shards, while the destination applies the rest of its WAL.</summary>
    Fenced = 3,

    /// <summary>The destination owns the shards. The source has yet to delete its copy.</summary>
    Committed = 4,

    /// <summary>The source has kept the shards. The destination has yet to delete its copy.</summary>
    Aborted = 5,
}
