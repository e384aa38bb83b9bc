using Tsdb.Model.Errors;

namespace Tsdb.Storage.Tombstones;

/// <summary>What could be read of a file of tombstones. Immutable.</summary>
/// <param name="Path">The file.</param>
/// <param name="Tombstones">The tombstones, in the order of writes.</param>
/// <param name="Gaps">Where records between them are damaged.</param>
/// <param name="Damage">The first damage before the file's end; null when there is none.</param>
internal sealed record TombstoneFileContent(
    string Path, IReadOnlyList<Tombstone> Tombstones, IReadOnlyList<TombstoneGap> Gaps, CorruptionException? Damage)
{
    /// <summary>The format version; 0 if the header is corrupt.</summary>
    public uint Version { get; init; }

    /// <summary>The length up to the end of the last whole record.</summary>
    public int LengthBytes { get; init; }

    /// <summary>True when something follows it that cannot be read: a record that is damaged, or that was being written when the process stopped.</summary>
    public bool HasUnreadEnd { get; init; }

    /// <summary>The sequence number of the last tombstone; 0 when there is none.</summary>
    public ulong Last => Tombstones.Count > 0 ? Tombstones[^1].Sequence.Value : 0;

    /// <summary>
    /// What is damaged, as far as the other file shows: what cannot be read at the end was being written, unless the other file has it. Null when nothing
    /// is.
    /// </summary>
    public CorruptionException? DamageBeside(TombstoneFileContent? other) => Damage ?? (HasUnreadEnd && other?.Last > Last
        ? new CorruptionException(Path, LengthBytes, "its last record is damaged")
        : null);

    /// <summary>Every place where tombstones may be missing, the end included.</summary>
    public IEnumerable<TombstoneGap> AllGaps => HasUnreadEnd ? Gaps.Append(new TombstoneGap(Last, ulong.MaxValue)) : Gaps;
}
