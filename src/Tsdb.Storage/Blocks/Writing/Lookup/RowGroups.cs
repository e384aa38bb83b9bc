namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>
/// Groups rows by key with a counting sort: reset, count every row, end counting, then add every row in ascending order. Reusable; not thread-safe.
/// </summary>
internal sealed class RowGroups
{
    private int[] _ends = []; // per key: the count, then the next insert position, finally the group's end
    private uint[] _rows = [];
    private int _keyCount;

    /// <summary>Resets the groups.</summary>
    /// <param name="keyCount">The exclusive upper bound of the keys.</param>
    public void Reset(int keyCount)
    {
        _keyCount = keyCount;
        if (_ends.Length < keyCount)
        {
            _ends = new int[keyCount + (keyCount / 4)];
        }

        _ends.AsSpan(0, keyCount).Clear();
    }

    /// <summary>Counts one row of a key.</summary>
    public void Count(uint key) => _ends[key]++;

    /// <summary>Computes the group offsets and allocates space for the rows.</summary>
    public void EndCounting()
    {
        int total = 0;
        foreach (ref int end in _ends.AsSpan(0, _keyCount))
        {
            int count = end;
            end = total;
            total = checked(total + count);
        }

        if (_rows.Length < total)
        {
            _rows = new uint[total];
        }
    }

    /// <summary>Adds a row of a key.</summary>
    public void Add(uint key, uint row) => _rows[_ends[key]++] = row;

    /// <summary>The rows of a key, ascending, once all are added.</summary>
    public ReadOnlySpan<uint> RowsOf(int key) => _rows.AsSpan((key == 0 ? 0 : _ends[key - 1]).._ends[key]);
}
