using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Writing.Lookup;

namespace Tsdb.Storage.Blocks.Rewriting;

/// <summary>Iterates over the distinct series of several blocks in label order. Not thread-safe.</summary>
internal sealed class RowMerge
{
    private readonly Source[] _sources;
    private readonly KeyMerge<Source> _merge;
    private readonly List<int> _holders = [];
    private readonly uint[] _rows; // by block

    /// <summary>Creates an iterator positioned before the first series.</summary>
    /// <param name="blocks">The blocks, held by the caller.</param>
    /// <param name="runsOf">Returns the rows to visit of the block at an index, as runs that are each sorted by labels.</param>
    public RowMerge(IReadOnlyList<Block> blocks, Func<int, IEnumerable<IEnumerable<int>>> runsOf)
    {
        _sources = [.. blocks.SelectMany((block, index) => runsOf(index).Select(run => new Source(block, index, run.GetEnumerator())))];
        _rows = new uint[blocks.Count];
        _merge = new KeyMerge<Source>(_sources);
    }

    /// <summary>The blocks that have the current series, by their index, ascending; valid until the next move.</summary>
    public ReadOnlySpan<int> Holders => CollectionsMarshal.AsSpan(_holders);

    /// <summary>The current series' canonical labels, valid until the next move.</summary>
    public ReadOnlySpan<byte> Labels => _merge.Key;

    /// <summary>The current series' row in a block that has it.</summary>
    public uint RowIn(int holder) => _rows[holder];

    /// <summary>Advances to the next series; returns false at the end.</summary>
    public bool MoveNext()
    {
        bool hasNext = _merge.MoveNext();
        _holders.Clear();
        foreach (int holder in _merge.Holders)
        {
            _holders.Add(_sources[holder].Index);
            _rows[_sources[holder].Index] = _sources[holder].Row;
        }

        return hasNext;
    }

    private sealed class Source(Block block, int index, IEnumerator<int> rows) : IKeySequence
    {
        private readonly ArrayBufferWriter<byte> _labels = new(512);

        public int Index => index;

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
