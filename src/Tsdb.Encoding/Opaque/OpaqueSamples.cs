namespace Tsdb.Encoding.Opaque;

/// <summary>A buffer of samples with opaque byte values, such as native histograms, for writing and reading chunks. Reusable; not thread-safe.</summary>
public sealed class OpaqueSamples
{
    private long[] _timestampsNs = [];
    private int[] _ends = [];
    private byte[] _bytes = [];

    /// <summary>Samples held.</summary>
    public int Count { get; private set; }

    /// <summary>Each sample's timestamp in nanoseconds.</summary>
    public ReadOnlySpan<long> TimestampsNs => _timestampsNs.AsSpan(0, Count);

    /// <summary>Bytes of all values together.</summary>
    public int LengthBytes => Count == 0 ? 0 : _ends[Count - 1];

    /// <summary>The values, one after the other.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(0, LengthBytes);

    /// <summary>The value of sample number <paramref name="index"/>, from 0.</summary>
    public ReadOnlySpan<byte> ValueAt(int index)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)Count);
        int start = StartOf(index);
        return _bytes.AsSpan(start, _ends[index] - start);
    }

    /// <summary>Adds a sample; the value is copied.</summary>
    public void Add(long timestampNs, ReadOnlySpan<byte> value)
    {
        EnsureCapacity(Count + 1, checked(LengthBytes + value.Length));
        value.CopyTo(_bytes.AsSpan(LengthBytes));
        _timestampsNs[Count] = timestampNs;
        _ends[Count] = LengthBytes + value.Length;
        Count++;
    }

    /// <summary>Drops every sample, keeping the buffers.</summary>
    public void Clear() => Count = 0;

    /// <summary>Returns how many samples, from an index on, have at most so many bytes together: at least 1, and at most <paramref name="maxCount"/>.</summary>
    internal int CountWithin(int from, int maxCount, int maxBytes)
    {
        int beyond = _ends.AsSpan(from, maxCount).IndexOfAnyExceptInRange(0, StartOf(from) + maxBytes);
        return beyond < 0 ? maxCount : Math.Max(beyond, 1);
    }

    /// <summary>Drops the first samples.</summary>
    internal void RemoveFirst(int count)
    {
        int removedBytes = StartOf(count);
        Bytes[removedBytes..].CopyTo(_bytes);
        TimestampsNs[count..].CopyTo(_timestampsNs);
        Count -= count;
        for (int i = 0; i < Count; i++)
        {
            _ends[i] = _ends[count + i] - removedBytes;
        }
    }

    /// <summary>Replaces the samples with entries of a dictionary. Returns false if an entry does not exist, or the values exceed the limit.</summary>
    /// <param name="timestampsNs">Each sample's timestamp.</param>
    /// <param name="numbers">Each sample's entry.</param>
    /// <param name="entries">The entries, one after the other.</param>
    /// <param name="bounds">The start of each entry, and the end of the last.</param>
    /// <param name="maxBytes">The limit.</param>
    internal bool TryGather(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<long> numbers, ReadOnlySpan<byte> entries, ReadOnlySpan<int> bounds, int maxBytes)
    {
        Count = 0;
        long lengthBytes = 0;
        foreach (long number in numbers)
        {
            if ((ulong)number >= (ulong)(bounds.Length - 1))
            {
                return false;
            }

            lengthBytes += bounds[(int)number + 1] - bounds[(int)number];
        }

        if (lengthBytes > maxBytes)
        {
            return false;
        }

        EnsureCapacity(numbers.Length, (int)lengthBytes);
        timestampsNs.CopyTo(_timestampsNs);
        Span<byte> bytes = _bytes;
        Span<int> ends = _ends.AsSpan(0, numbers.Length);
        for (int i = 0, end = 0; i < ends.Length; i++)
        {
            ReadOnlySpan<byte> entry = entries[bounds[(int)numbers[i]]..bounds[(int)numbers[i] + 1]];
            entry.CopyTo(bytes[end..]);
            ends[i] = end += entry.Length;
        }

        Count = numbers.Length;
        return true;
    }

    private int StartOf(int index) => index == 0 ? 0 : _ends[index - 1];

    private void EnsureCapacity(int count, int lengthBytes)
    {
        if (count > _ends.Length)
        {
            int capacity = Math.Max(count, Math.Max(16, _ends.Length * 2));
            Array.Resize(ref _timestampsNs, capacity);
            Array.Resize(ref _ends, capacity);
        }

        if (lengthBytes > _bytes.Length)
        {
            Array.Resize(ref _bytes, (int)Math.Min(Math.Max(lengthBytes, _bytes.Length * 2L), Array.MaxLength));
        }
    }
}
