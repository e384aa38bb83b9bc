using Tsdb.Encoding;
using Tsdb.Encoding.Columns;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>The samples that the chunks of one series held when they were decoded, merged over all lanes. Immutable.</summary>
/// <param name="timestampsNs">Their times; series written together share the array.</param>
/// <param name="column">What is known of those.</param>
/// <param name="values">Their values.</param>
/// <param name="writes">How far the series' lanes had come before.</param>
/// <param name="ownsTimes">No series had the times before.</param>
internal sealed class DecodedSeries(long[] timestampsNs, TimestampColumn column, PackedValues values, LaneWrites writes, bool ownsTimes) : ISharedColumns
{
    private const int BytesBesides = 256; // objects, and the place in a table

    // Readers that merge hold a chunk of each source.
    private const int MostSamplesInSlice = 4096;

    private readonly HiddenTimes _decoded = HiddenTimes.Of(new TimeRange(long.MinValue, column.MaxTimeNs));

    /// <summary>The times.</summary>
    public long[] TimestampsNs => timestampsNs;

    /// <summary>What is known of the times.</summary>
    public TimestampColumn Column => column;

    /// <summary>Bytes of memory it brought with it.</summary>
    public long MemoryBytes => BytesBesides + values.LengthBytes + (ownsTimes ? timestampsNs.LongLength * sizeof(long) : 0);

    /// <summary>How far the series' lanes had come: all that is before is among the samples.</summary>
    public LaneWrites Writes => writes;

    /// <summary>Adds the samples of a range, as slices that are copied rather than decoded.</summary>
    public void Collect(TimeRange range, long rank, List<ChunkSlice> into)
    {
        int from = ChunkLayer.LowerBound(timestampsNs, range.MinTimeNs);
        int end = range.MaxTimeNs >= column.MaxTimeNs ? timestampsNs.Length : ChunkLayer.LowerBound(timestampsNs, range.MaxTimeNs + 1);
        for (int count; from < end; from += count)
        {
            count = Math.Min(end - from, MostSamplesInSlice);
            into.Add(SliceOf(from, count, rank));
        }
    }

    /// <summary>Leaves of a chunk that has grown since, or begun, only what is newer than these samples.</summary>
    public ChunkSlice RestOf(in ChunkSlice chunk) =>
        chunk.MinTimeNs > column.MaxTimeNs ? chunk : chunk with { MinTimeNs = column.MaxTimeNs + 1, Hidden = _decoded };

    /// <inheritdoc/>
    public void DecodeTimestamps(int column, Span<long> timestampsNs) => TimestampsNs.AsSpan(column, timestampsNs.Length).CopyTo(timestampsNs);

    /// <inheritdoc/>
    public KeptValues FindValues(in ChunkSlice chunk) => new(values, chunk.TimestampColumn);

    /// <inheritdoc/>
    public bool TryDecodeValues(in ChunkSlice chunk, int from, int to, Span<double> into)
    {
        values.CopyTo(chunk.TimestampColumn + from, into[from..to]);
        return true;
    }

    // The number of a slice's timestamp column is where it begins.
    private unsafe ChunkSlice SliceOf(int from, int count, long rank) => new()
    {
        Data = null,
        LengthBytes = 0,
        Count = count,
        Codec = ChunkCodec.Raw,
        Unit = TimeUnit.Nanoseconds,
        Kind = SampleKind.Float,
        MinTimeNs = timestampsNs[from],
        MaxTimeNs = timestampsNs[from + count - 1],
        Rank = rank,
        TimestampColumnId = Math.Max(1, column.Id + ((ulong)from * 0x9E37_79B9_7F4A_7C15)),
        TimestampColumn = from,
        Sealed = this,
    };
}
