using Tsdb.Model.Errors;

namespace Tsdb.Storage.Tombstones;

/// <summary>The readable contents of a tombstone file. Immutable.</summary>
/// <param name="Path">The file.</param>
/// <param name="Tombstones">The tombstones in sequence order.</param>
/// <param name="Gaps">The corrupt ranges between them.</param>
/// <param name="Error">The first corruption before the end of the file; null if none.</param>
internal sealed record TombstoneFileContent(
    string Path, IReadOnlyList<Tombstone> Tombstones, IReadOnlyList<TombstoneGap> Gaps, CorruptionException? Error)
{
    /// <summary>The length up to the end of the last complete record.</summary>
    public int LengthBytes { get; init; }

    /// <summary>True if the file ends with unreadable bytes: a corrupt record or a torn write.</summary>
    public bool HasUnreadEnd { get; init; }

    /// <summary>The sequence number of the last tombstone; 0 when there is none.</summary>
    public ulong Last => Tombstones.Count > 0 ? Tombstones[^1].Sequence.Value : 0;

    /// <summary>Returns this file's corruption, or null. An unreadable end counts as a torn write unless the other file has later tombstones.</summary>
    public CorruptionException? CorruptionGiven(TombstoneFileContent? other) => Error ?? (HasUnreadEnd && other?.Last > Last
        ? new CorruptionException(Path, LengthBytes, "its last record is invalid")
        : null);

    /// <summary>All ranges where tombstones may be missing, including the end.</summary>
    public IEnumerable<TombstoneGap> AllGaps => HasUnreadEnd ? Gaps.Append(new TombstoneGap(Last, ulong.MaxValue)) : Gaps;
}
