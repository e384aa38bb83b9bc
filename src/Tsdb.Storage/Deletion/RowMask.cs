using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Deletion;

/// <summary>The hidden time ranges of individual rows of a block. Immutable.</summary>
internal sealed class RowMask : ISeriesMask
{
    private readonly uint[] _rows; // ascending
    private readonly HiddenTimes[] _times; // parallel to _rows

    private RowMask(uint[] rows, HiddenTimes[] times)
    {
        _rows = rows;
        _times = times;
    }

    /// <summary>Hides nothing.</summary>
    public static RowMask Empty { get; } = new([], []);

    /// <summary>True when nothing is hidden.</summary>
    public bool IsEmpty => _rows.Length == 0;

    /// <inheritdoc/>
    public HiddenTimes? Of(uint series)
    {
        int index = Array.BinarySearch(_rows, series);
        return index < 0 ? null : _times[index];
    }

    /// <summary>Returns a mask in which some rows have other hidden times.</summary>
    /// <param name="changed">The new hidden times by row.</param>
    public RowMask With(IReadOnlyDictionary<uint, HiddenTimes> changed)
    {
        if (changed.Count == 0)
        {
            return this;
        }

        uint[] changedRows = [.. changed.Keys];
        Array.Sort(changedRows);
        uint[] rows = new uint[_rows.Length + changedRows.Count(row => Of(row) is null)];
        var times = new HiddenTimes[rows.Length];
        int read = 0, written = 0;
        foreach (uint row in changedRows)
        {
            int index = _rows.AsSpan(read).BinarySearch(row);
            Keep(index < 0 ? ~index : index);
            read += index < 0 ? 0 : 1;
            (rows[written], times[written]) = (row, changed[row]);
            written++;
        }

        Keep(_rows.Length - read);
        return new RowMask(rows, times);

        void Keep(int count)
        {
            Array.Copy(_rows, read, rows, written, count);
            Array.Copy(_times, read, times, written, count);
            (read, written) = (read + count, written + count);
        }
    }
}
