using System.Collections;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;

namespace Tsdb.Storage.Compaction;

/// <summary>The rows of a compaction's input that have a chunk in each output window, so that a window reads only the labels of its own series.</summary>
/// <remarks>A single distant sample stretches a block over hundreds of windows, which are empty for all its other series.</remarks>
internal sealed class WindowRows
{
    private readonly int _rowCount;
    private readonly TimeRange[] _windows;
    private readonly BitArray?[] _rows; // by window; null for none

    /// <summary>Reads the chunk index of a block.</summary>
    /// <param name="block">The block, held by the caller.</param>
    /// <param name="rows">The rows that may be asked for.</param>
    /// <param name="windows">The windows.</param>
    /// <exception cref="Model.Errors.CorruptionException">The index is corrupt.</exception>
    public WindowRows(Block block, IEnumerable<int> rows, IReadOnlyList<TimeRange> windows)
    {
        (_rowCount, _windows, _rows) = (block.SeriesCount, [.. windows], new BitArray?[windows.Count]);
        foreach (int row in rows)
        {
            ChunkEntryReader entries = block.ChunkEntriesOf((uint)row);
            while (entries.TryRead(out ChunkEntry entry, withStatistics: false))
            {
                Add(row, entry.Range);
            }
        }

        block.ConfirmIndex();
        block.ReleasePages();
    }

    /// <summary>Returns true if a block reaches into several windows. Otherwise one pass reads all its rows anyway.</summary>
    public static bool Suits(Block block, IReadOnlyList<TimeRange> windows) => windows.Count(block.Meta.Range.Overlaps) > 1;

    /// <summary>Returns those of some rows that are in a window.</summary>
    public IEnumerable<int> In(int window, IEnumerable<int> rows) => _rows[window] is { } inWindow ? rows.Where(inWindow.Get) : [];

    private void Add(int row, TimeRange chunk)
    {
        for (int window = 0; window < _windows.Length; window++)
        {
            if (_windows[window].Overlaps(chunk))
            {
                (_rows[window] ??= new BitArray(_rowCount))[row] = true;
            }
        }
    }
}
