using System.Runtime.InteropServices;
using Tsdb.Codecs;
using Tsdb.Codecs.Columns;
using Tsdb.Model.Collections;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>A snapshot of the decoded samples of one series, merged across lanes. Immutable.</summary>
/// <param name="timestampsNs">The timestamps; series written together share the array.</param>
/// <param name="column">Metadata of the timestamps.</param>
/// <param name="values">The values.</param>
/// <param name="writes">The lane positions before decoding.</param>
/// <param name="ownsTimes">True if the timestamp array was allocated for this series.</param>
internal sealed class DecodedSeries(long[] timestampsNs, TimestampColumn column, PackedValues values, LaneWrites writes, bool ownsTimes) : ISharedColumns
{
    private const int OverheadBytes = 256; // object headers and the table entry

    // A merging reader buffers one chunk per source.
    private const int MaxSliceSamples = 4096;

    private readonly HiddenTimes _decoded = HiddenTimes.Of(new TimeRange(long.MinValue, column.MaxTimeNs));

    public long[] TimestampsNs => timestampsNs;

    public TimestampColumn Column => column;

    /// <summary>The memory attributed to this series.</summary>
    public long MemoryBytes => OverheadBytes + values.LengthBytes + (ownsTimes ? timestampsNs.LongLength * sizeof(long) : 0);

    /// <summary>The lane positions up to which all samples are included.</summary>
    public LaneWrites Writes => writes;

    /// <summary>Adds the samples of a range, as slices that are copied rather than decoded.</summary>
    public void Collect(TimeRange range, long rank, List<ChunkSlice> into)
    {
        int from = CountBefore(range.MinTimeNs);
        int end = range.MaxTimeNs >= column.MaxTimeNs ? timestampsNs.Length : CountBefore(range.MaxTimeNs + 1);
        for (int count; from < end; from += count)
        {
            count = Math.Min(end - from, MaxSliceSamples);
            into.Add(SliceOf(from, count, rank));
        }
    }

    /// <summary>Prefetches the newest samples, which a refresh reads.</summary>
    public void Prefetch()
    {
        CpuCache.Prefetch(in MemoryMarshal.GetArrayDataReference(timestampsNs), (column.Count * sizeof(long)) - CpuCache.LineBytes);
        values.PrefetchEnd();
    }

    /// <summary>Restricts a chunk that has grown or started since the snapshot to its newer samples.</summary>
    public ChunkSlice RestOf(in ChunkSlice chunk) =>
        chunk.MinTimeNs > column.MaxTimeNs ? chunk : chunk with { MinTimeNs = column.MaxTimeNs + 1, Hidden = _decoded };

    /// <inheritdoc/>
    public void DecodeTimestamps(int column, Span<long> timestampsNs) => TimestampsNs.AsSpan(column, timestampsNs.Length).CopyTo(timestampsNs);

    /// <inheritdoc/>
    public CachedValues FindValues(in ChunkSlice chunk) => new(values, chunk.TimestampColumn);

    /// <inheritdoc/>
    public bool TryDecodeValues(in ChunkSlice chunk, int from, int to, Span<double> into)
    {
        values.CopyTo(chunk.TimestampColumn + from, into[from..to]);
        return true;
    }

    // Scrapes are evenly spaced, so interpolation nearly always finds the place in one cache line.
    private int CountBefore(long boundNs)
    {
        if (boundNs <= column.MinTimeNs || boundNs > column.MaxTimeNs)
        {
            return boundNs <= column.MinTimeNs ? 0 : timestampsNs.Length;
        }

        double share = (ulong)(boundNs - column.MinTimeNs) / (double)(ulong)(column.MaxTimeNs - column.MinTimeNs);
        int guess = (int)(share * (timestampsNs.Length - 1));
        (int low, int high) = (Math.Max(guess - 1, 0), Math.Min(guess + 2, timestampsNs.Length - 1));
        return timestampsNs[low] < boundNs && boundNs <= timestampsNs[high]
            ? low + ChunkLayer.LowerBound(timestampsNs.AsSpan(low..high), boundNs)
            : ChunkLayer.LowerBound(timestampsNs, boundNs);
    }

    // A slice's TimestampColumn is its start index.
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
