using System.Collections.Immutable;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Tombstones;

/// <summary>The redundant files TOMBSTONES and TOMBSTONES.copy. Corruption in one is repaired from the other. Not thread-safe.</summary>
/// <remarks>
/// A tombstone is written to the first file before the second. So an unreadable record at the end of the first was never acknowledged, unless the second has
/// it.
/// </remarks>
internal sealed class TombstoneFiles : IDisposable
{
    /// <summary>What to do if deletions are lost.</summary>
    public const string Remedy = "Restore either file from a backup, or run tsdb repair to start without the lost deletions";

    private readonly TombstoneCopy _first;
    private readonly TombstoneCopy _second;

    private TombstoneFiles(TombstoneCopy first, TombstoneCopy second)
    {
        _first = first;
        _second = second;
        Corruptions = [.. new[] { CorruptionOf(first, second), CorruptionOf(second, first) }.OfType<CorruptionException>()];
        ThrowIfLost();
        All = [.. ContentOf(first).Concat(ContentOf(second)).DistinctBy(tombstone => tombstone.Sequence).OrderBy(tombstone => tombstone.Sequence.Value)];
        first.Continue(All);
        second.Continue(All);
    }

    /// <summary>The tombstones read, in sequence order.</summary>
    public ImmutableArray<Tombstone> All { get; }

    /// <summary>The corruptions that were repaired from the other file.</summary>
    public IReadOnlyList<CorruptionException> Corruptions { get; }

    /// <summary>The size of a torn write at the end of the files. That deletion was never acknowledged.</summary>
    public long TornBytes => Math.Max(_first.TornBytes, _second.TornBytes);

    /// <summary>Opens the files. The caller must hold the data directory lock.</summary>
    /// <exception cref="CorruptionException">The same tombstone may be missing in both.</exception>
    /// <exception cref="DataFolderException">A file has a newer format version.</exception>
    public static TombstoneFiles Open(IFileSystem files, string directory) =>
        new(new TombstoneCopy(files, directory, TombstoneFile.Name), new TombstoneCopy(files, directory, TombstoneFile.CopyName));

    /// <summary>Durably writes all tombstones to both files.</summary>
    /// <exception cref="IOException">The disk write failed; the next call retries.</exception>
    public void Write(ImmutableArray<Tombstone> all)
    {
        _first.Write(all);
        _second.Write(all);
    }

    /// <summary>Rewrites the files with only the given tombstones.</summary>
    /// <exception cref="IOException">The disk write failed; a file may still contain the other tombstones.</exception>
    public void Keep(ImmutableArray<Tombstone> kept)
    {
        _first.Keep(kept);
        _second.Keep(kept);
    }

    /// <summary>Closes the files. All writes are already durable.</summary>
    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
    }

    private static IReadOnlyList<Tombstone> ContentOf(TombstoneCopy copy) => copy.Content?.Tombstones ?? [];

    // The second file may be missing: earlier versions did not write it, or a crash preceded its creation. The first is always created before it.
    private CorruptionException? CorruptionOf(TombstoneCopy copy, TombstoneCopy other) => copy.Content is { } content
        ? content.CorruptionGiven(other.Content)
        : copy == _first && other.Content is not null ? new CorruptionException(copy.FilePath, 0, "the file is missing") : null;

    private void ThrowIfLost()
    {
        IEnumerable<TombstoneGap> first = _first.Content?.AllGaps ?? (_second.Content is null ? [] : [TombstoneGap.All]);
        IEnumerable<TombstoneGap> second = _second.Content?.AllGaps ?? _first.Content?.Gaps ?? [];
        if (first.Any(gap => second.Any(gap.Overlaps)))
        {
            CorruptionException corruption = Corruptions.Count > 0
                ? Corruptions[0]
                : new CorruptionException(_first.FilePath, _first.Content!.LengthBytes, "its last record is invalid");
            throw new CorruptionException(
                corruption.Path,
                corruption.OffsetBytes,
                $"{corruption.Detail}, and {TombstoneFile.CopyName} lacks the lost records, so deleted samples could reappear. {Remedy}");
        }
    }
}
