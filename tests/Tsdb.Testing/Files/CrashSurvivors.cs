namespace Tsdb.Testing.Files;

/// <summary>Which unsynced changes survive a crash.</summary>
public enum CrashSurvivors
{
    /// <summary>None: power was lost before the OS wrote any of them.</summary>
    SyncedOnly,

    /// <summary>All: only the process was killed.</summary>
    Everything,

    /// <summary>A random subset: each unsynced sector, file length and directory entry may or may not survive, as after a real power loss.</summary>
    AnyMix,
}
