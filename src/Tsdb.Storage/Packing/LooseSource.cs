using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Packing;

/// <summary>Adds the chunks of one kind that a series may have in a range, with masks applied.</summary>
/// <returns>False if the series is known to have no opaque values.</returns>
internal delegate bool ChunkFinder(uint series, SampleKind kind, TimeRange range, List<ChunkSlice> into);

/// <summary>A memtable, or the part of a block, in which each series has chunks of its own.</summary>
/// <param name="Index">Its labels.</param>
/// <param name="Find">Its chunks.</param>
internal sealed record LooseSource(ILabelIndex Index, ChunkFinder Find)
{
    /// <summary>Prepares to read some series that are scattered in memory; null if that gains nothing.</summary>
    public Action<ReadOnlySpan<uint>>? Prefetch { get; init; }

    /// <summary>Returns the times to read of a series; null for all. Its chunks may reach beyond them, with values that were overwritten.</summary>
    public Func<uint, TimeRange>? RangeOf { get; private init; }

    /// <summary>Returns a source that has only some times of each series.</summary>
    public LooseSource Within(Func<uint, TimeRange> rangeOf) =>
        this with { RangeOf = rangeOf, Find = (series, kind, range, into) => Find(series, kind, range.Intersect(rangeOf(series)), into) };
}
