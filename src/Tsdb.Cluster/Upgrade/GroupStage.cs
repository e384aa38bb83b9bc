namespace Tsdb.Cluster.Upgrade;

/// <summary>The progress of the <see cref="GroupUpgrade"/>, as stored in its marker.</summary>
internal enum GroupStage : byte
{
    /// <summary>The samples are authoritative. Any records are those of an interrupted copy.</summary>
    Samples = 0,

    /// <summary>The records are authoritative.</summary>
    Copied = 1,

    /// <summary>The samples are deleted.</summary>
    Finished = 2,
}
