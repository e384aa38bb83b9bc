using System.Buffers;

namespace Tsdb.Storage.Head.Series;

/// <summary>Rebuilds a series table with a subset of its series, keeping their slots, while the original stays in use. Not thread-safe.</summary>
/// <param name="from">The table in use; its writer may continue.</param>
/// <param name="slots">The initial series, as required by <see cref="SeriesTable(SeriesTable, ReadOnlySpan{uint})"/>.</param>
internal sealed class SeriesTableRebuild(SeriesTable from, ReadOnlySpan<uint> slots)
{
    private readonly ArrayBufferWriter<byte> _labels = new(512);

    /// <summary>The table built so far.</summary>
    public SeriesTable Table { get; } = new(from, slots);

    /// <summary>Copies a series, unless it was already copied or does not exist.</summary>
    public void Copy(uint slot)
    {
        if (from.Contains(slot) && !Table.Contains(slot))
        {
            _labels.ResetWrittenCount();
            from.CopyLabels(slot, _labels);
            Table.Restore(slot, _labels.WrittenSpan);
        }
    }

    /// <summary>Copies series given in any order. They are sorted first, so that new series are added last.</summary>
    public void Copy(List<uint> slots)
    {
        slots.Sort();
        foreach (uint slot in slots)
        {
            Copy(slot);
        }
    }
}
