using Tsdb.Codecs.Bits;
using Tsdb.Storage.Blocks.Writing.Files;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Writes the labels of series as ascending pair ids, delta-encoded against the previous row. Not thread-safe.</summary>
/// <remarks>
/// <code>
///  length of the prefix shared with the previous row, varint (0 after a restart) | count of remaining numbers, varint
///  | per remaining number: zig-zag varint, minus the number at the same index in the previous row (0 beyond its end, and after a restart)
/// </code>
/// </remarks>
/// <param name="file">The output file.</param>
internal sealed class RowWriter(ScratchFile file)
{
    private uint[] _previous = [];
    private int _previousCount;

    /// <summary>Makes the next row a restart point, readable without the previous rows.</summary>
    public void Restart() => _previousCount = 0;

    /// <summary>Adds the next row.</summary>
    public void Write(ReadOnlySpan<uint> numbers)
    {
        ReadOnlySpan<uint> previous = _previous.AsSpan(0, _previousCount);
        int shared = numbers.CommonPrefixLength(previous);
        file.WriteVarint((uint)shared);
        file.WriteVarint((uint)(numbers.Length - shared));
        for (int i = shared; i < numbers.Length; i++)
        {
            file.WriteVarint(ZigZag.Encode((long)numbers[i] - (i < previous.Length ? previous[i] : 0)));
        }

        if (_previous.Length < numbers.Length)
        {
            Array.Resize(ref _previous, numbers.Length * 2);
        }

        numbers[shared..].CopyTo(_previous.AsSpan(shared));
        _previousCount = numbers.Length;
    }
}
