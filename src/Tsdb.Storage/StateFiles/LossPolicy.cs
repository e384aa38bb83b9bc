namespace Tsdb.Storage.StateFiles;

/// <summary>What a server does about a state file that is missing or corrupt.</summary>
internal enum LossPolicy
{
    /// <summary>The file may be absent, so the inventory does not list it. Corruption is logged.</summary>
    Ignore,

    /// <summary>It logs the loss, and rebuilds the file from others.</summary>
    Rebuild,

    /// <summary>It starts, and reports the loss until <c>tsdb repair</c> acknowledges it.</summary>
    Report,

    /// <summary>It does not start.</summary>
    Refuse,
}
