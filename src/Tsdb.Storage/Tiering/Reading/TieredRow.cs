using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Tiering.Reading;

/// <summary>A range of one series in a tiered block.</summary>
/// <param name="Block">The block, which the caller holds.</param>
/// <param name="Row">The series.</param>
/// <param name="Range">The requested range.</param>
/// <param name="Hidden">The masked times of the series, or null.</param>
internal readonly record struct TieredRow(Block Block, uint Row, TimeRange Range, HiddenTimes? Hidden)
{
    /// <summary>Adds the index entries of the chunks of one kind that overlap the range and are not entirely masked in it, in time order.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="withStatistics">True to read the statistics, for <see cref="IndexHasLatestOf"/>.</param>
    /// <param name="into">Receives the entries.</param>
    /// <returns>True if the series has opaque values, in any time range.</returns>
    public bool FindChunks(SampleKind kind, bool withStatistics, List<ChunkEntry> into)
    {
        bool hasOpaque = false;
        ChunkEntryReader entries = Block.ChunkEntriesOf(Row);
        while (entries.TryRead(out ChunkEntry entry, withStatistics))
        {
            hasOpaque |= entry.Kind == SampleKind.Histogram;
            if (entry.Kind == kind && entry.Range.Overlaps(Range) && Hidden?.Covers(entry.Range.Intersect(Range)) != true)
            {
                into.Add(entry);
            }
        }

        Block.ConfirmIndex();
        return hasOpaque;
    }

    /// <summary>Like <see cref="FindChunks"/>, as chunks without bytes: they show where samples are, and cannot be decoded.</summary>
    public unsafe bool DescribeChunks(SampleKind kind, long rank, List<ChunkSlice> into)
    {
        var entries = new List<ChunkEntry>();
        bool hasOpaque = FindChunks(kind, withStatistics: false, entries);
        into.AddRange(entries.Select(entry => entry.ToSlice(frame: null, verified: default, rank, columns: null)));
        return hasOpaque;
    }

    /// <summary>Returns true if the statistics of a chunk have its latest visible sample in the range.</summary>
    public bool IndexHasLatestOf(in ChunkEntry entry) =>
        entry.Statistics is not null && entry.Column.MaxTimeNs <= Range.MaxTimeNs && Hidden?.Contains(entry.Column.MaxTimeNs) != true;
}
