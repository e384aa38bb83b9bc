using System.Buffers;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Writing.Lookup;

namespace Tsdb.Storage.Blocks.Rewriting;

/// <summary>Iterates over the distinct series of several blocks in label order. Not thread-safe.</summary>
internal sealed class RowMerge
{
    private readonly Source[] _sources;
    private readonly KeyMerge<Source> _merge;

    /// <summary>Creates an iterator positioned before the first series.</summary>
    /// <param name="blocks">The blocks, held by the caller.</param>
    /// <param name="rowsOf">Returns the rows to visit, ascending, of the block at an index.</param>
    public RowMerge(IReadOnlyList<Block> blocks, Func<int, IEnumerable<int>> rowsOf)
    {
        _sources = [.. blocks.Select((block, index) => new Source(block, rowsOf(index).GetEnumerator()))];
        _merge = new KeyMerge<Source>(_sources);
    }

    /// <summary>The blocks that have the current series, by their index, ascending; valid until the next move.</summary>
    public ReadOnlySpan<int> Holders => _merge.Holders;

    /// <summary>The current series' canonical labels, valid until the next move.</summary>
    public ReadOnlySpan<byte> Labels => _merge.Key;

    /// <summary>The current series' row in a block that has it.</summary>
    public uint RowIn(int holder) => _sources[holder].Row;

    /// <summary>Advances to the next series; returns false at the end.</summary>
    public bool MoveNext() => _merge.MoveNext();

    private sealed class Source(Block block, IEnumerator<int> rows) : IKeySequence
    {
        private readonly ArrayBufferWriter<byte> _labels = new(512);

        public uint Row => (uint)rows.Current;

        public ReadOnlySpan<byte> Key => _labels.WrittenSpan;

        public bool MoveNext()
        {
            if (!rows.MoveNext())
            {
                return false;
            }

            _labels.ResetWrittenCount();
            block.CopyLabels(Row, _labels);
            return true;
        }
    }
}
