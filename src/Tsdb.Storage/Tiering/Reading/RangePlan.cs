using System.Runtime.InteropServices;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering.Reading;

/// <summary>Collects the extents that reading some series of tiered blocks will need. Not thread-safe.</summary>
/// <param name="isLatestOnly">As for the <see cref="TierReader"/>.</param>
internal sealed class RangePlan(bool isLatestOnly)
{
    private readonly Dictionary<Block, HashSet<long>> _extents = [];
    private readonly List<ChunkEntry> _entries = [];

    /// <summary>The size of the extents, with the gaps that would be fetched between them.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>The ascending numbers of the extents, by file.</summary>
    public IEnumerable<(TieredFile File, IEnumerable<long> Extents)> Files =>
        _extents.Select(block => (TieredFile.ChunksOf(block.Key.Meta), (IEnumerable<long>)block.Value.Order()));

    /// <summary>Adds the chunks of one kind and their timestamps, and returns true if the series has opaque values.</summary>
    public bool Add(in TieredRow row, SampleKind kind)
    {
        _entries.Clear();
        bool hasOpaque = row.FindChunks(kind, withStatistics: isLatestOnly, _entries);
        HashSet<long> extents = CollectionsMarshal.GetValueRefOrAddDefault(_extents, row.Block, out _) ??= [];
        foreach (ref readonly ChunkEntry entry in CollectionsMarshal.AsSpan(_entries))
        {
            if (row.IndexHasLatestOf(entry))
            {
                continue;
            }

            Add(extents, entry.OffsetBytes, entry.FrameBytes);
            if (entry.IsSealed)
            {
                (long offsetBytes, int lengthBytes) = row.Block.Sealed!.FrameOf(entry.ColumnNumber);
                Add(extents, offsetBytes, lengthBytes + sizeof(uint));
            }
        }

        return hasOpaque;
    }

    private void Add(HashSet<long> extents, long offsetBytes, long lengthBytes)
    {
        for (long number = offsetBytes / TierStore.ExtentBytes; number * TierStore.ExtentBytes < offsetBytes + lengthBytes; number++)
        {
            if (extents.Add(number))
            {
                int gap = 0;
                while (gap <= ExtentFetcher.MaxGap && !extents.Contains(number - gap - 1))
                {
                    gap++;
                }

                SizeBytes += (gap > ExtentFetcher.MaxGap ? 1 : gap + 1) * TierStore.ExtentBytes;
            }
        }
    }
}
