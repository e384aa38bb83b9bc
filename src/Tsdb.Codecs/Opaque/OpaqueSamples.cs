using Tsdb.Model.Reading;

namespace Tsdb.Codecs.Opaque;

/// <summary>A buffer of samples with opaque byte values, such as native histograms, for writing and reading chunks. Reusable; not thread-safe.</summary>
internal sealed class OpaqueSamples
{
    private long[] _timestampsNs = [];
    private int[] _bounds = [0];
    private byte[] _bytes = [];

    /// <summary>Samples held.</summary>
    public int Count { get; private set; }

    /// <summary>Each sample's timestamp in nanoseconds.</summary>
    public ReadOnlySpan<long> TimestampsNs => _timestampsNs.AsSpan(0, Count);

    /// <summary>Bytes of all values together.</summary>
    public int LengthBytes => _bounds[Count];

    /// <summary>The values, one after the other.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(0, LengthBytes);

    /// <summary>The start of each value in <see cref="Bytes"/>, and the end of the last.</summary>
    internal ReadOnlySpan<int> Bounds => _bounds.AsSpan(0, Count + 1);

    /// <summary>The value of sample number <paramref name="index"/>, from 0.</summary>
    public ReadOnlySpan<byte> ValueAt(int index)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)Count);
        int start = _bounds[index];
        return _bytes.AsSpan(start, _bounds[index + 1] - start);
    }

    /// <summary>Adds a sample; the value is copied.</summary>
    public void Add(long timestampNs, ReadOnlySpan<byte> value)
    {
        EnsureCapacity(Count + 1, checked(LengthBytes + value.Length));
        value.CopyTo(_bytes.AsSpan(LengthBytes));
        _timestampsNs[Count] = timestampNs;
        _bounds[Count + 1] = LengthBytes + value.Length;
        Count++;
    }

    /// <summary>Drops every sample, keeping the buffers.</summary>
    public void Clear() => Count = 0;

    /// <summary>Returns how many samples, from an index on, have at most so many bytes together: at least 1, and at most <paramref name="maxCount"/>.</summary>
    internal int CountWithin(int from, int maxCount, int maxBytes)
    {
        int beyond = _bounds.AsSpan(from + 1, maxCount).IndexOfAnyExceptInRange(0, _bounds[from] + maxBytes);
        return beyond < 0 ? maxCount : Math.Max(beyond, 1);
    }

    /// <summary>Drops the first samples.</summary>
    internal void RemoveFirst(int count)
    {
        int removedBytes = _bounds[count];
        Bytes[removedBytes..].CopyTo(_bytes);
        TimestampsNs[count..].CopyTo(_timestampsNs);
        Count -= count;
        for (int i = 1; i <= Count; i++)
        {
            _bounds[i] = _bounds[count + i] - removedBytes;
        }
    }

    /// <summary>Adds consecutive samples of another buffer.</summary>
    internal void AddRange(OpaqueSamples source, int from, int count)
    {
        ReadOnlySpan<int> bounds = source.Bounds.Slice(from, count + 1);
        int shiftBytes = LengthBytes - bounds[0];
        EnsureCapacity(Count + count, checked(bounds[^1] + shiftBytes));
        source.Bytes[bounds[0]..bounds[^1]].CopyTo(_bytes.AsSpan(LengthBytes));
        source.TimestampsNs.Slice(from, count).CopyTo(_timestampsNs.AsSpan(Count));
        foreach (int end in bounds[1..])
        {
            _bounds[++Count] = end + shiftBytes;
        }
    }

    /// <summary>Replaces the samples with entries of a dictionary.</summary>
    internal void Gather(ReadOnlySpan<long> timestampsNs, OpaqueEntries values)
    {
        Count = 0;
        EnsureCapacity(timestampsNs.Length, checked((int)values.SumLengths()));
        timestampsNs.CopyTo(_timestampsNs);
        Span<byte> bytes = _bytes;
        Span<int> ends = _bounds.AsSpan(1, timestampsNs.Length);
        for (int i = 0, end = 0; i < ends.Length; i++)
        {
            ReadOnlySpan<byte> entry = values.EntryAt((int)values.Numbers[i]);
            entry.CopyTo(bytes[end..]);
            ends[i] = end += entry.Length;
        }

        Count = timestampsNs.Length;
    }

    private void EnsureCapacity(int count, int lengthBytes)
    {
        if (count > _timestampsNs.Length)
        {
            int capacity = Math.Max(count, Math.Max(16, _timestampsNs.Length * 2));
            Array.Resize(ref _timestampsNs, capacity);
            Array.Resize(ref _bounds, capacity + 1);
        }

        if (lengthBytes > _bytes.Length)
        {
            Array.Resize(ref _bytes, (int)Math.Min(Math.Max(lengthBytes, _bytes.Length * 2L), Array.MaxLength));
        }
    }
}
