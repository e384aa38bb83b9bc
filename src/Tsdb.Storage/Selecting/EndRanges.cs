using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Selecting;

/// <summary>Narrows the range of a series to the chunks that can have its first or last samples, without decoding any. Not thread-safe.</summary>
/// <remarks>
/// Searches inward from that end of the range, in windows that reach at least to the next cut between chunks, and grow. It counts the samples of unmasked
/// chunks that do not overlap each other. That is a lower bound, because merging only adds samples or replaces values.
/// </remarks>
/// <param name="snapshot">The sources.</param>
/// <param name="series">The series.</param>
/// <param name="range">The requested range.</param>
/// <param name="ends">The samples that are needed.</param>
internal sealed class EndRanges(SourceSnapshot snapshot, PartJoiner series, TimeRange range, SampleEnds ends)
{
    private const long FirstWidthNs = 1_000_000;
    private const int Growth = 4;

    private readonly TimeRange[] _held = [.. Enumerable.Range(0, snapshot.FirstRollup).Select(snapshot.HeldBy)]; // by source
    private readonly List<ChunkSlice> _chunks = [];
    private readonly Dictionary<long, Tally> _byRank = []; // a few late samples in each chunk would keep the tally of all ranks low
    private MissingChunks _ignored = new(new ReadingNotes()); // the narrowed range includes the corrupt chunks that matter

    /// <summary>The samples that are needed.</summary>
    public SampleEnds Ends => ends;

    /// <summary>Returns false if a source has no samples in a narrowed range.</summary>
    public bool MayHold(int source, TimeRange narrowed) => narrowed == range || _held[source].Overlaps(narrowed);

    /// <summary>Returns the range for the series at a position.</summary>
    public TimeRange Of(int position, SampleKind kind)
    {
        var start = new Tally(range);
        Tally ofAll = start;
        _byRank.Clear();
        TimeRange rest = range;
        for (long widthNs = FirstWidthNs; ; widthNs = Math.Min(widthNs, long.MaxValue / Growth) * Growth)
        {
            TimeRange window = UpToCut(position, kind, rest);
            window = ends.FromEnd
                ? window with { MinTimeNs = Math.Min(window.MinTimeNs, Timestamps.AddSaturating(rest.MaxTimeNs, -widthNs)) }
                : window with { MaxTimeNs = Math.Max(window.MaxTimeNs, Timestamps.AddSaturating(rest.MinTimeNs, widthNs)) };
            window = window.Intersect(rest);
            Collect(position, kind, window);
            foreach (ref readonly ChunkSlice chunk in CollectionsMarshal.AsSpan(_chunks))
            {
                // A chunk counts in the window that has its inner end.
                if (chunk is not { Hidden: null, Count: > 0 } || !window.Contains(ends.FromEnd ? chunk.MinTimeNs : chunk.MaxTimeNs))
                {
                    continue;
                }

                ofAll = ofAll.With(chunk, ends.FromEnd);
                if (ofAll.Count >= ends.Count
                    || (_byRank[chunk.Rank] = _byRank.GetValueOrDefault(chunk.Rank, start).With(chunk, ends.FromEnd)).Count >= ends.Count)
                {
                    return ends.FromEnd ? range with { MinTimeNs = chunk.MinTimeNs } : range with { MaxTimeNs = chunk.MaxTimeNs };
                }
            }

            if (window == rest || window.IsEmpty)
            {
                return range;
            }

            rest = ends.FromEnd ? rest with { MaxTimeNs = window.MinTimeNs - 1 } : rest with { MinTimeNs = window.MaxTimeNs + 1 };
        }
    }

    // The outermost source goes first, so that its cut usually rules out the others.
    private TimeRange UpToCut(int position, SampleKind kind, TimeRange window)
    {
        int outermost = -1;
        for (int index = series.Heads[position]; index >= 0; index = series[index].Next)
        {
            int source = series[index].Source;
            if (_held[source].Overlaps(window) && (outermost < 0 || IsFartherOut(_held[source], _held[series[outermost].Source])))
            {
                outermost = index;
            }
        }

        window = outermost < 0 ? window : snapshot.UpToCut(series[outermost].Source, series[outermost].Series, kind, window, ends.FromEnd);
        for (int index = series.Heads[position]; index >= 0; index = series[index].Next)
        {
            if (index != outermost && _held[series[index].Source].Overlaps(window))
            {
                window = snapshot.UpToCut(series[index].Source, series[index].Series, kind, window, ends.FromEnd);
            }
        }

        return window;
    }

    private bool IsFartherOut(TimeRange held, TimeRange other) => ends.FromEnd ? held.MaxTimeNs > other.MaxTimeNs : held.MinTimeNs < other.MinTimeNs;

    // Sorts the chunks by their inner ends, the outermost first.
    // A chunk gets only the masks within the requested times. It is counted from its outer end, so those must reach out to the end of the range.
    private void Collect(int position, SampleKind kind, TimeRange window)
    {
        TimeRange counted = ends.FromEnd ? range with { MinTimeNs = window.MinTimeNs } : range with { MaxTimeNs = window.MaxTimeNs };
        _chunks.Clear();
        _ignored = _ignored.Count > 0 ? new MissingChunks(new ReadingNotes()) : _ignored;
        for (int index = series.Heads[position]; index >= 0; index = series[index].Next)
        {
            if (_held[series[index].Source].Overlaps(window))
            {
                snapshot.Collect(series[index].Source, series[index].Series, kind, counted, _chunks, _ignored);
            }
        }

        _chunks.Sort(ends.FromEnd ? static (a, b) => b.MinTimeNs.CompareTo(a.MinTimeNs) : static (a, b) => a.MaxTimeNs.CompareTo(b.MaxTimeNs));
    }

    /// <summary>A count of samples, and the times that it does not cover yet.</summary>
    private readonly record struct Tally(TimeRange Rest, long Count = 0)
    {
        // Of a chunk that is partly in the rest only one sample is certain. Its last one counts only in a block: an open chunk's end is an upper bound.
        public Tally With(in ChunkSlice chunk, bool fromEnd)
        {
            (bool hasFirst, bool hasLast) = (Rest.Contains(chunk.MinTimeNs), Rest.Contains(chunk.MaxTimeNs));
            if (!hasFirst && (fromEnd || !hasLast || chunk.TimestampColumnId == 0))
            {
                return this;
            }

            TimeRange rest = chunk.MinTimeNs == long.MinValue || chunk.MaxTimeNs == long.MaxValue ? new TimeRange(0, -1)
                : fromEnd ? Rest with { MaxTimeNs = chunk.MinTimeNs - 1 }
                : Rest with { MinTimeNs = chunk.MaxTimeNs + 1 };
            return new Tally(rest, Count + (hasFirst && hasLast ? chunk.Count : 1));
        }
    }
}
