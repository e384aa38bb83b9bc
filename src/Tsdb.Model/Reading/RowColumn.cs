namespace Tsdb.Model.Reading;

/// <summary>One column of some rows: the bits of floats, or the numbers of opaque entries. Reusable; not thread-safe.</summary>
internal sealed class RowColumn
{
    private long[] _bits = [];
    private bool[] _isPresent = [];
    private byte[] _bytes = [];
    private int[] _bounds = [0];

    public int Count { get; private set; }

    public int EntryCount { get; private set; }

    /// <summary>The value of each row; 0 where it is absent.</summary>
    public Span<long> Bits => _bits.AsSpan(0, Count);

    public Span<bool> IsPresent => _isPresent.AsSpan(0, Count);

    /// <summary>The opaque values. The number of an absent one is meaningless.</summary>
    public OpaqueEntries Entries => new(Bits, _bytes.AsSpan(0, _bounds[EntryCount]), _bounds.AsSpan(0, EntryCount + 1));

    /// <summary>Replaces the contents by rows without values.</summary>
    public void Reset(int count)
    {
        (Count, EntryCount) = (0, 0);
        PadTo(count);
    }

    /// <summary>Adds rows without values, up to a total.</summary>
    public void PadTo(int count)
    {
        Reserve(ref _bits, count);
        Reserve(ref _isPresent, count);
        _bits.AsSpan(Count..count).Clear();
        _isPresent.AsSpan(Count..count).Clear();
        Count = count;
    }

    /// <summary>Adds an entry that consists of a first byte and some others, and returns its number.</summary>
    public int AddEntry(byte first, ReadOnlySpan<byte> rest)
    {
        int start = _bounds[EntryCount];
        int end = checked(start + 1 + rest.Length);
        Reserve(ref _bytes, end);
        Reserve(ref _bounds, EntryCount + 2);
        _bytes[start] = first;
        rest.CopyTo(_bytes.AsSpan(start + 1));
        _bounds[++EntryCount] = end;
        return EntryCount - 1;
    }

    /// <summary>Adds all entries of another column, and returns the number of the first.</summary>
    public int AddEntries(in OpaqueEntries entries)
    {
        (int first, int start) = (EntryCount, _bounds[EntryCount]);
        Reserve(ref _bytes, checked(start + entries.Bytes.Length));
        Reserve(ref _bounds, first + entries.EntryCount + 1);
        entries.Bytes.CopyTo(_bytes.AsSpan(start));
        foreach (int end in entries.Bounds[1..])
        {
            _bounds[++EntryCount] = start + end;
        }

        return first;
    }

    private static void Reserve<T>(ref T[] array, int length)
    {
        if (array.Length < length)
        {
            Array.Resize(ref array, (int)Math.Clamp(2L * array.Length, length, Array.MaxLength));
        }
    }
}
