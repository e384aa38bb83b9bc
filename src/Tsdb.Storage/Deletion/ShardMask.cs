using System.Collections;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Deletion;

/// <summary>The samples of a block hidden by deletions of whole virtual shards. Immutable.</summary>
/// <remarks>
/// They hide a large part of all rows, so this takes one bit per row and distinct time range. A <see cref="RowMask"/> would take 12 bytes per hidden
/// row, and a binary search per lookup.
/// </remarks>
internal sealed class ShardMask : ISeriesMask
{
    private readonly Layer[] _layers;

    private ShardMask(Layer[] layers) => _layers = layers;

    /// <summary>Hides nothing.</summary>
    public static ShardMask Empty { get; } = new([]);

    /// <summary>True when nothing is hidden.</summary>
    public bool IsEmpty => _layers.Length == 0;

    /// <inheritdoc/>
    public HiddenTimes? Of(uint series)
    {
        HiddenTimes? hidden = null;
        foreach (Layer layer in _layers)
        {
            if (layer.Rows[(int)series])
            {
                hidden = HiddenTimes.Union(hidden, layer.Times);
            }
        }

        return hidden;
    }

    /// <summary>A mask that also hides a range of some rows.</summary>
    /// <param name="rows">The rows.</param>
    /// <param name="rowCount">How many rows the block has.</param>
    /// <param name="range">The range.</param>
    public ShardMask With(ReadOnlySpan<uint> rows, int rowCount, TimeRange range)
    {
        Layer? same = Array.Find(_layers, layer => layer.Times.Ranges[0] == range);
        BitArray bits = same is null ? new BitArray(rowCount) : new BitArray(same.Rows);
        foreach (uint row in rows)
        {
            bits[(int)row] = true;
        }

        return new ShardMask([.. _layers.Where(layer => layer != same), new Layer(bits, HiddenTimes.Of(range))]);
    }

    private sealed record Layer(BitArray Rows, HiddenTimes Times);
}
