namespace Tsdb.Cluster.Consensus;

/// <summary>The in-memory context of a Raft log entry, which reports the outcome of a proposal to the leader. Not persisted.</summary>
internal sealed class Proposal
{
    /// <summary>True if the map was applied; false if another map with that version was committed first.</summary>
    public bool IsApplied { get; set; }
}
