namespace Tsdb.Tool.Backups;

/// <summary>What a catalog records about the data directory that was backed up.</summary>
/// <param name="Source">Names a sequence of backups in which each supersedes the earlier ones.</param>
/// <param name="Location">The host and the path.</param>
/// <param name="AsOf">When the data was in this state. For a snapshot, that is before the backup.</param>
/// <param name="Quarantine">The entries of its quarantine directory.</param>
internal sealed record BackupOrigin(string Source, string Location, DateTimeOffset AsOf, IReadOnlyList<string> Quarantine)
{
    /// <summary>The state of the directory within its lineage; null if it has none.</summary>
    public LineagePoint? Point { get; init; }

    /// <summary>The last backup of another source that this source descends from; null if there is none.</summary>
    public string? Predecessor { get; init; }

    /// <summary>True if its receipt could not be written, so that an older one is no sign of a reverted disk.</summary>
    public bool LacksReceipt { get; init; }
}
