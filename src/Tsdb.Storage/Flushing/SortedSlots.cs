using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Storage.Head.Series;

namespace Tsdb.Storage.Flushing;

/// <summary>The series of a memtable in block order (by canonical labels). Stores only slots; labels are not copied.</summary>
/// <remarks>Not thread-safe: <see cref="LabelsAt"/> uses one buffer.</remarks>
internal sealed class SortedSlots
{
    private readonly SeriesTable _series;
    private readonly List<uint> _slots;
    private readonly ArrayBufferWriter<byte> _labels = new(512);

    /// <summary>Sorts the slots by their labels.</summary>
    /// <param name="series">The table that contains the series.</param>
    /// <param name="slots">Sorted in place and retained.</param>
    public SortedSlots(SeriesTable series, List<uint> slots)
    {
        _series = series;
        _slots = slots;
        SeriesSorter.Sort(series, CollectionsMarshal.AsSpan(slots));
    }

    public int Count => _slots.Count;

    public uint SlotAt(int index) => _slots[index];

    /// <summary>Prefetches the labels of a range of slots, which are scattered in memory, and returns the slots.</summary>
    public ReadOnlySpan<uint> Prefetch(int index, int count)
    {
        ReadOnlySpan<uint> slots = CollectionsMarshal.AsSpan(_slots)[index..Math.Min(index + count, _slots.Count)];
        _series.PrefetchLabels(slots);
        return slots;
    }

    /// <summary>The canonical labels (<see cref="CanonicalLabels"/>) at an index; valid until the next call.</summary>
    public ReadOnlySpan<byte> LabelsAt(int index)
    {
        _labels.ResetWrittenCount();
        _series.CopyLabels(_slots[index], _labels);
        return _labels.WrittenSpan;
    }
}
