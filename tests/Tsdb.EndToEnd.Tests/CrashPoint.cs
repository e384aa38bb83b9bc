namespace Tsdb.EndToEnd.Tests;

/// <summary>When a crash test kills the server.</summary>
internal enum CrashPoint
{
    /// <summary>Under load, right after an acknowledgement.</summary>
    AfterAcknowledgement,

    /// <summary>Under load, at a random time.</summary>
    AtRandom,

    /// <summary>Under load, while memtables are flushed or the resulting blocks are compacted.</summary>
    WhileFlushing,

    /// <summary>Under load, while a snapshot is created.</summary>
    WhileSnapshotting,

    /// <summary>As soon as the server accepts writes, or after the first few.</summary>
    AfterStartup,

    /// <summary>Under load, and then twice more during recovery.</summary>
    WhileRecovering,

    /// <summary>Under load, while series are deleted one by one.</summary>
    WhileDeleting,

    /// <summary>Under load, while deleted samples are purged from blocks.</summary>
    WhileReclaiming,

    /// <summary>Under load, while previously flushed blocks are compacted.</summary>
    WhileCompacting,

    /// <summary>Under load, while retention deletes expired blocks.</summary>
    WhileExpiring,
}
