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

    /// <summary>Returns a mask that also hides the given ranges.</summary>
    /// <param name="added">Hidden times by row.</param>
    public RowMask With(IReadOnlyDictionary<uint, HiddenTimes> added)
    {
        if (added.Count == 0)
        {
            return this;
        }

        uint[] rows = [.. _rows.Concat(added.Keys.Where(row => Of(row) is null))];
        Array.Sort(rows);
        return new RowMask(rows, Array.ConvertAll(rows, row => HiddenTimes.Union(Of(row), added.GetValueOrDefault(row))!));
    }
}
