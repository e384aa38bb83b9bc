using System.Runtime.InteropServices;
using Tsdb.Codecs.Bits;
using Tsdb.Codecs.Columns;
using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Opaque;
using Tsdb.Model.Time;

namespace Tsdb.Codecs.Histograms;

/// <summary>Writes a <see cref="HistogramChunk"/> and verifies it by decoding. Reuses its buffers; not thread-safe.</summary>
internal sealed class HistogramChunkEncoder
{
    private readonly ValueColumnEncoder _sumEncoder = new(CodebookSet.Empty);
    private readonly HistogramNumbers _numbers = new();
    private readonly LayoutRuns _runs = new();
    private readonly List<ulong> _found = []; // the buckets of all histograms, one histogram after the other
    private readonly OpaqueSamples _check = new();
    private double[] _sums = [];
    private ulong[] _counts = []; // the columns, one after the other
    private CountPlan[] _plans = [];
    private byte[] _chunk = [];

    /// <summary>Encodes at least one sample.</summary>
    /// <param name="samples">Encoded histograms at whole multiples of the unit, ascending.</param>
    /// <param name="unit">The unit timestamps are counted in.</param>
    /// <returns>
    /// The payload, valid until the next call. Empty if the histograms have float counts or too many buckets; store them as an <see cref="OpaqueChunk"/>
    /// instead.
    /// </returns>
    public ReadOnlySpan<byte> Encode(OpaqueSamples samples, TimeUnit unit)
    {
        ArgumentNullException.ThrowIfNull(samples);
        ArgumentOutOfRangeException.ThrowIfZero(samples.Count, nameof(samples));
        int count = samples.Count;
        if (!TryDecompose(samples) || _runs.ColumnCount > HistogramChunk.MaxColumns || (long)_runs.ColumnCount * count > HistogramChunk.MaxCounts)
        {
            return [];
        }

        FillColumns(count);
        long timestamp = FillDistances(samples, Timestamps.NsPer(unit));
        int length = WriteLayoutsAndSums(count);
        if (length == 0)
        {
            return [];
        }

        length += WriteCounts(timestamp, count, length);
        ReadOnlySpan<byte> payload = _chunk.AsSpan(0, length);

        // Input from another encoder may have padded varints, which would not round-trip.
        return HistogramChunk.TryRead(payload, unit, count, _check)
            && _check.TimestampsNs.SequenceEqual(samples.TimestampsNs)
            && _check.Bytes.SequenceEqual(samples.Bytes)
                ? payload
                : [];
    }

    // Splits the histograms into layouts, sums, the surplus and zero buckets (_counts), and the other buckets (_found).
    private bool TryDecompose(OpaqueSamples samples)
    {
        int count = samples.Count;
        _runs.Clear();
        _found.Clear();
        _sums = _sums.Length < count ? new double[count] : _sums;
        _counts = _counts.Length < 3 * count ? new ulong[3 * count] : _counts;
        for (int i = 0; i < count; i++)
        {
            if (!_numbers.TryRead(samples.ValueAt(i)) || !_runs.TryAdd(_numbers.Layout))
            {
                return false;
            }

            ulong surplus = unchecked(_numbers.Count - _numbers.ZeroCount);
            _found.AddRange(_numbers.Buckets);
            foreach (ulong bucket in _numbers.Buckets)
            {
                surplus = unchecked(surplus - bucket);
            }

            _sums[i] = _numbers.Sum;
            _counts[count + i] = surplus;
            _counts[(2 * count) + i] = _numbers.ZeroCount;
        }

        _runs.FindColumns();
        return true;
    }

    private void FillColumns(int count)
    {
        if (_counts.Length < (_runs.ColumnCount + 3) * count)
        {
            Array.Resize(ref _counts, (_runs.ColumnCount + 3) * count);
        }

        Span<ulong> buckets = _counts.AsSpan(3 * count, _runs.ColumnCount * count);
        ReadOnlySpan<ulong> found = CollectionsMarshal.AsSpan(_found);
        int first = 0;
        for (int run = 0; run < _runs.Count; run++)
        {
            int[] columns = _runs.ColumnsOf(run);
            int next = 0; // of the run's columns, which ascend
            for (int column = 0; column < _runs.ColumnCount; column++)
            {
                Span<ulong> values = buckets.Slice((column * count) + first, _runs.LengthOf(run));
                if (next == columns.Length || columns[next] != column)
                {
                    values.Fill(first == 0 ? 0 : buckets[(column * count) + first - 1]);
                    continue;
                }

                for (int i = 0; i < values.Length; i++)
                {
                    values[i] = found[(i * columns.Length) + next];
                }

                next++;
            }

            first += _runs.LengthOf(run);
            found = found[(_runs.LengthOf(run) * columns.Length)..];
        }
    }

    private long FillDistances(OpaqueSamples samples, long nsPerUnit)
    {
        long first = samples.TimestampsNs[0] / nsPerUnit;
        long before = first;
        for (int i = 0; i < samples.Count; i++)
        {
            long timestamp = samples.TimestampsNs[i] / nsPerUnit;
            _counts[i] = unchecked((ulong)(timestamp - before));
            before = timestamp;
        }

        return first;
    }

    private int WriteLayoutsAndSums(int count)
    {
        int maxSumBytes = ValueColumnEncoder.MaxLengthOf(count);
        EnsureLength(0, _runs.MaxLengthBytes + 1 + Varint.MaxLength32 + maxSumBytes);
        int length = _runs.Write(_chunk);
        if (length == 0)
        {
            return 0;
        }

        byte[] sums = new byte[maxSumBytes];
        int sumBytes = _sumEncoder.Encode(_sums.AsSpan(0, count), sums, out ChunkCodec codec);
        _chunk[length++] = (byte)codec;
        length += Varint.Write(_chunk.AsSpan(length), (uint)sumBytes);
        sums.AsSpan(0, sumBytes).CopyTo(_chunk.AsSpan(length));
        return length + sumBytes;
    }

    private int WriteCounts(long timestamp, int count, int start)
    {
        int columns = _runs.ColumnCount + 3;
        _plans = _plans.Length < columns ? new CountPlan[columns] : _plans;
        long bits = 0;
        for (int column = 0; column < columns; column++)
        {
            ReadOnlySpan<ulong> values = ColumnOf(column, count);
            _plans[column] = values.IsEmpty ? default : CountColumn.Plan(values);
            bits += _plans[column].Bits;
        }

        EnsureLength(start, checked((int)(bits / 8)) + 32);
        var writer = new LowBitWriter(_chunk.AsSpan(start));
        CountColumn.WriteNumber(ref writer, ZigZag.Encode(timestamp));
        for (int column = 0; column < columns; column++)
        {
            ReadOnlySpan<ulong> values = ColumnOf(column, count);
            if (!values.IsEmpty)
            {
                CountColumn.Write(ref writer, _plans[column], values);
            }
        }

        return writer.Align();
    }

    // Column 0 holds the timestamp deltas, and the first timestamp has none.
    private ReadOnlySpan<ulong> ColumnOf(int column, int count) => column == 0 ? _counts.AsSpan(1, count - 1) : _counts.AsSpan(column * count, count);

    private void EnsureLength(int kept, int more)
    {
        if (_chunk.Length < kept + more)
        {
            Array.Resize(ref _chunk, kept + more);
        }
    }
}
