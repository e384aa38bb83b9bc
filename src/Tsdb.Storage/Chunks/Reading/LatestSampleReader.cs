using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Codecs;
using Tsdb.Codecs.Gorilla;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks.Reading;

/// <summary>Reads only the latest sample of each series in a range, which is all that an instant query needs. Not thread-safe.</summary>
/// <param name="merged">Reads series whose newest chunk is masked or overlaps others; owned by the caller.</param>
/// <param name="range">The range.</param>
internal sealed class LatestSampleReader(MergedColumnReader merged, TimeRange range) : IColumnReader, IDisposable
{
    private const int MaxKnownColumns = 1 << 12;

    // By rank and number of a sealed chunk's timestamp column: its last timestamp in the range. The series of one scrape share the column.
    private readonly Dictionary<long, (int Index, long TimestampNs)> _knownColumns = [];
    private long[] _timestampsNs = [];
    private double[] _values = [];
    private ColumnRun _run;
    private double _value;
    private bool _isPending;

    /// <inheritdoc/>
    public ref readonly ColumnRun Current => ref _run;

    /// <summary>Finds the sample of another series. Each chunk must overlap the range, and a rank must identify the source of its sealed chunks.</summary>
    public void Reset(List<ChunkSlice> chunks)
    {
        _isPending = false;
        if (chunks.Count == 0)
        {
            return;
        }

        ReadOnlySpan<ChunkSlice> all = CollectionsMarshal.AsSpan(chunks);
        ref readonly ChunkSlice newest = ref all[^1];
        if (newest.Hidden is not null || !StartsAfterAll(newest, all[..^1]) || newest is { Sealed: null, Codec: not ChunkCodec.Gorilla })
        {
            Merge(chunks);
            return;
        }

        Offer(newest.Summary is { } summary && newest.MaxTimeNs <= range.MaxTimeNs ? new Sample(newest.MaxTimeNs, summary.Last)
            : newest.Sealed is { } columns ? FindSealed(newest, columns)
            : FindGorilla(newest));
        newest.Confirm();
    }

    /// <inheritdoc/>
    public bool MoveNext()
    {
        bool wasPending = _isPending;
        _isPending = false;
        return wasPending;
    }

    /// <inheritdoc/>
    public void Read(Span<long> timestampsNs, Span<double> values, bool hasTimestamps = false) => (timestampsNs[0], values[0]) = (_run.MaxTimeNs, _value);

    /// <summary>Returns the buffers.</summary>
    public void Dispose()
    {
        if (_values.Length > 0)
        {
            ArrayPool<long>.Shared.Return(_timestampsNs);
            ArrayPool<double>.Shared.Return(_values);
        }

        (_timestampsNs, _values) = ([], []);
    }

    private static bool StartsAfterAll(in ChunkSlice chunk, ReadOnlySpan<ChunkSlice> others)
    {
        foreach (ref readonly ChunkSlice other in others)
        {
            if (other.MaxTimeNs >= chunk.MinTimeNs)
            {
                return false;
            }
        }

        return true;
    }

    private Sample FindGorilla(in ChunkSlice chunk) =>
        GorillaScanner.TryFindLatest(chunk.Bytes, chunk.Unit, chunk.Count, range.MaxTimeNs, out Sample sample) ? sample : throw ChunkLayer.Corruption(chunk);

    private Sample FindSealed(in ChunkSlice chunk, ISharedColumns columns)
    {
        EnsureCapacity(chunk.Count);
        (int index, long timestampNs) = chunk.MaxTimeNs <= range.MaxTimeNs ? (chunk.Count - 1, chunk.MaxTimeNs) : FindTimestamp(chunk, columns);
        return columns.TryDecodeValues(chunk, index, index + 1, _values.AsSpan(0, chunk.Count))
            ? new Sample(timestampNs, _values[index])
            : throw ChunkLayer.Corruption(chunk);
    }

    private (int Index, long TimestampNs) FindTimestamp(in ChunkSlice chunk, ISharedColumns columns)
    {
        long key = (chunk.Rank << 32) | (uint)chunk.TimestampColumn;
        bool isShared = columns is not IPackedChunks; // the number of a packed column is unique only within its frame
        if (isShared && _knownColumns.TryGetValue(key, out (int Index, long TimestampNs) found))
        {
            return found;
        }

        Span<long> timestampsNs = _timestampsNs.AsSpan(0, chunk.Count);
        columns.DecodeTimestamps(chunk.TimestampColumn, timestampsNs);
        int index = Math.Max(0, ChunkLayer.LowerBound(timestampsNs, range.MaxTimeNs + 1) - 1);
        if (_knownColumns.Count == MaxKnownColumns)
        {
            _knownColumns.Clear();
        }

        return isShared ? _knownColumns[key] = (index, timestampsNs[index]) : (index, timestampsNs[index]);
    }

    private void Merge(List<ChunkSlice> chunks)
    {
        merged.Reset(chunks, range);
        while (merged.MoveNext())
        {
            int count = merged.Current.Count;
            EnsureCapacity(count);
            merged.Read(_timestampsNs, _values);
            Offer(new Sample(_timestampsNs[count - 1], _values[count - 1]));
        }
    }

    private void Offer(Sample sample)
    {
        _isPending = range.Contains(sample.TimestampNs);
        _run = new ColumnRun(SampleKind.Float, Count: 1, sample.TimestampNs, sample.TimestampNs, TimestampColumnId: 0);
        _value = sample.Value;
    }

    private void EnsureCapacity(int count)
    {
        if (_values.Length < count)
        {
            Dispose();
            _timestampsNs = ArrayPool<long>.Shared.Rent(count);
            _values = ArrayPool<double>.Shared.Rent(count);
        }
    }
}
