using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Tiering.Reading;

/// <summary>The last sample of a chunk, taken from the index and presented as a chunk of its own. Immutable.</summary>
internal sealed class IndexedSample(long timestampNs, double value) : ISharedColumns
{
    /// <summary>Returns the last sample of a chunk that has statistics.</summary>
    public static unsafe ChunkSlice Of(in ChunkEntry entry, long rank) => entry.ToSlice(frame: null, verified: default, rank, columns: null) with
    {
        Count = 1,
        MinTimeNs = entry.Column.MaxTimeNs,
        TimestampColumnId = 0,
        Summary = null,
        Sealed = new IndexedSample(entry.Column.MaxTimeNs, entry.Statistics!.Value.Last),
    };

    /// <inheritdoc/>
    public void DecodeTimestamps(int column, Span<long> timestampsNs) => timestampsNs[0] = timestampNs;

    /// <inheritdoc/>
    public CachedValues FindValues(in ChunkSlice chunk) => default;

    /// <inheritdoc/>
    public bool TryDecodeValues(in ChunkSlice chunk, int from, int to, Span<double> values)
    {
        values[0] = value;
        return true;
    }
}
