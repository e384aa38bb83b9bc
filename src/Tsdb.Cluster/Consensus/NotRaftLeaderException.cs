using Tsdb.Model.Errors;

namespace Tsdb.Cluster.Consensus;

/// <summary>This member is not the Raft leader. A proposal that was in flight when it lost leadership may still be committed.</summary>
internal sealed class NotRaftLeaderException(Exception? innerException = null)
    : TsdbException("This member is not the Raft leader. Call the leader, or wait for an election.", innerException!);
