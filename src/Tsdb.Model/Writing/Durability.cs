namespace Tsdb.Model.Writing;

/// <summary>When a write is acknowledged, strongest guarantee first.</summary>
public enum Durability
{
    /// <summary>After its WAL record is fsynced (group commit). Survives power loss.</summary>
    Always = 0,

    /// <summary>After its WAL record is written to the OS, with an fsync at a fixed interval. Survives a process crash.</summary>
    Interval = 1,

    /// <summary>After its WAL record is written to the OS, which decides when to flush.</summary>
    Os = 2,
}
