using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>Collects the corrupt chunks that a read of one series skipped, until they are reported. Not thread-safe.</summary>
/// <param name="notes">Receives the reports.</param>
internal sealed class MissingChunks(ReadingNotes notes)
{
    private readonly List<(BlockId Block, TimeRange Range, int Count, long Rank, CorruptionException Cause)> _chunks = [];

    public int Count => _chunks.Count;

    public void Add(BlockId block, in ChunkEntry chunk, long rank, CorruptionException cause) =>
        _chunks.Add((block, chunk.Range, chunk.Column.Count, rank, cause));

    /// <summary>Removes the chunks of a rank whose overlap with the requested range is entirely masked.</summary>
    public void Hide(long rank, HiddenTimes? hidden, TimeRange wanted)
    {
        if (hidden is not null)
        {
            _chunks.RemoveAll(chunk => chunk.Rank == rank && hidden.Covers(chunk.Range.Intersect(wanted)));
        }
    }

    /// <summary>Reports each missing chunk and clears the list.</summary>
    /// <param name="labels">The series.</param>
    /// <param name="requested">The requested time range.</param>
    /// <param name="rest">The chunks that are returned.</param>
    /// <exception cref="CorruptionException">The reader accepts only a complete result.</exception>
    public void Report(ReadOnlySpan<byte> labels, TimeRange requested, List<ChunkSlice> rest)
    {
        string series = LabelSet.FromTrusted(SeriesNamespace.AsWritten(labels)).ToString();
        foreach ((BlockId block, TimeRange range, int count, long rank, CorruptionException cause) in _chunks)
        {
            // It is impossible to know whether the missing samples duplicated or overwrote the older ones.
            bool showsOlder = rest.Exists(chunk => chunk.Rank < rank && range.Overlaps(new TimeRange(chunk.MinTimeNs, chunk.MaxTimeNs)));
            notes.ReportCorrupt(
                $"samples are missing: up to {count} samples of {series} from {range.Intersect(requested)}, because block {block} is corrupt"
                + (showsOlder ? "; older values that they overwrote may be returned instead" : ""),
                cause);
        }

        _chunks.Clear();
    }
}
