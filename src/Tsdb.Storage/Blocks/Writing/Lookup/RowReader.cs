using Tsdb.Codecs.Bits;
using Tsdb.Storage.Blocks.Writing.Files;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Reads the rows of a run, translating run-local pair ids to block-wide ids. Not thread-safe.</summary>
/// <param name="rows">The output of a <see cref="RowWriter"/>, starting at a restart point.</param>
/// <param name="numbers">The block-wide id for each run-local id, ascending.</param>
internal sealed class RowReader(ScratchReader rows, ReadOnlyMemory<uint> numbers)
{
    private uint[] _written = [];
    private uint[] _mapped = [];
    private int _count;

    /// <summary>Reads the next row; valid until the next call.</summary>
    public ReadOnlySpan<uint> Read()
    {
        int shared = rows.ReadCount();
        int count = shared + rows.ReadCount();
        if (_written.Length < count)
        {
            Array.Resize(ref _written, count * 2);
            Array.Resize(ref _mapped, count * 2);
        }

        ReadOnlySpan<uint> numberOf = numbers.Span;
        for (int i = shared; i < count; i++)
        {
            _written[i] = (uint)(ZigZag.Decode(rows.ReadVarint()) + (i < _count ? _written[i] : 0));
            _mapped[i] = numberOf[(int)_written[i]];
        }

        _count = count;
        return _mapped.AsSpan(0, count);
    }
}
