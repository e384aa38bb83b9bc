using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>The damaged chunks of one series, which a reader does without, until whoever asked for the series is told. Used by one thread.</summary>
/// <param name="notes">Where it is told.</param>
internal sealed class MissingChunks(ReadingNotes notes)
{
    private readonly List<(BlockId Block, TimeRange Range, int Count, long Rank)> _chunks = [];

    /// <summary>How many there are.</summary>
    public int Count => _chunks.Count;

    /// <summary>Adds a chunk.</summary>
    public void Add(BlockId block, in ChunkEntry chunk, long rank) => _chunks.Add((block, chunk.Range, chunk.Column.Count, rank));

    /// <summary>Forgets the chunks of a rank of which nothing wanted is left when what is hidden from readers is taken away.</summary>
    public void Hide(long rank, HiddenTimes? hidden, TimeRange wanted)
    {
        if (hidden is not null)
        {
            _chunks.RemoveAll(chunk => chunk.Rank == rank && hidden.Covers(chunk.Range.Intersect(wanted)));
        }
    }

    /// <summary>Tells which samples are missing, and forgets them.</summary>
    /// <param name="labels">The series.</param>
    /// <param name="asked">The time asked for.</param>
    /// <param name="rest">The chunks that are given instead.</param>
    public void Tell(ReadOnlySpan<byte> labels, TimeRange asked, List<ChunkSlice> rest)
    {
        string series = LabelSet.FromTrusted(TenantLabels.AsWritten(labels)).ToString();
        foreach ((BlockId block, TimeRange range, int count, long rank) in _chunks)
        {
            // Whether those were the same samples, written twice, or were replaced by the missing ones, nobody can tell any more.
            bool showsOlder = rest.Exists(chunk => chunk.Rank < rank && range.Overlaps(new TimeRange(chunk.MinTimeNs, chunk.MaxTimeNs)));
            notes.Warn(
                $"samples are missing: up to {count} of {series} from {range.Intersect(asked)}, as block {block} is damaged"
                + (showsOlder ? "; values that were written there before are returned instead" : ""));
        }

        _chunks.Clear();
    }
}
