using System.Runtime.InteropServices;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks;

/// <summary>Applies a series' mask to its chunks.</summary>
internal static class MaskedChunks
{
    /// <summary>Removes fully masked chunks and attaches the mask to partially masked ones.</summary>
    /// <param name="mask">The mask of the chunks' source.</param>
    /// <param name="series">The series' number in that source.</param>
    /// <param name="range">The requested range; samples outside it are ignored.</param>
    /// <param name="chunks">The chunks.</param>
    /// <param name="first">The index of the first chunk to process.</param>
    public static void Hide(ISeriesMask mask, uint series, TimeRange range, List<ChunkSlice> chunks, int first)
    {
        if (first < chunks.Count && mask.Of(series) is { } hidden)
        {
            Hide(hidden, range, chunks, first, static _ => true);
        }
    }

    /// <summary>Like the other overload, but only for chunks that match a predicate.</summary>
    /// <param name="hidden">The hidden ranges.</param>
    /// <param name="range">The requested range.</param>
    /// <param name="chunks">The chunks.</param>
    /// <param name="first">The index of the first chunk to process.</param>
    /// <param name="appliesTo">Returns true if the mask applies to a chunk.</param>
    public static void Hide(HiddenTimes hidden, TimeRange range, List<ChunkSlice> chunks, int first, Predicate<ChunkSlice> appliesTo)
    {
        int kept = first;
        foreach (ref ChunkSlice chunk in CollectionsMarshal.AsSpan(chunks)[first..])
        {
            var wanted = new TimeRange(Math.Max(chunk.MinTimeNs, range.MinTimeNs), Math.Min(chunk.MaxTimeNs, range.MaxTimeNs));
            bool applies = appliesTo(chunk);
            if (!applies || !hidden.Covers(wanted))
            {
                chunks[kept++] = applies && hidden.Overlaps(wanted) ? chunk with { Hidden = HiddenTimes.Union(chunk.Hidden, hidden) } : chunk;
            }
        }

        chunks.RemoveRange(kept, chunks.Count - kept);
    }
}
