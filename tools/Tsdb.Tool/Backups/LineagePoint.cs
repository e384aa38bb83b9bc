namespace Tsdb.Tool.Backups;

/// <summary>A state of a data directory.</summary>
/// <param name="Run">The last run.</param>
/// <param name="Sequence">The last write.</param>
/// <param name="Fingerprint">That of the directory where the run took place.</param>
/// <param name="IsCopy">True if the state was read from a copy of that directory, such as a file system snapshot.</param>
internal sealed record LineagePoint(string Run, ulong Sequence, string Fingerprint, bool IsCopy);
