namespace Tsdb.Ingest.RemoteWrite;

/// <summary>What a pair of cluster and replica labels stands for.</summary>
internal enum ReplicaStanding
{
    /// <summary>Its series are held back for a <see cref="TwinCheck"/>.</summary>
    Unchecked,

    /// <summary>The elected replica, or one that sends the same series.</summary>
    Member,

    /// <summary>It has other series than the elected replica, as with a target's own label. They are stored as they are.</summary>
    Unrelated,

    /// <summary>The elected replica may not have sent the same series yet, so the sender has to retry.</summary>
    Undecided,
}
