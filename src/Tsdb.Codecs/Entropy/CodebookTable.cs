namespace Tsdb.Codecs.Entropy;

/// <summary>Maps each <see cref="CodeLengths.Max"/>-bit pattern to the classes whose complete codes it contains. Immutable and thread-safe.</summary>
internal sealed class CodebookTable
{
    /// <summary>The maximum number of classes per lookup: one per byte of a word.</summary>
    public const int MaxClasses = sizeof(ulong);

    /// <summary>The number of entries.</summary>
    public const int Size = 1 << CodeLengths.Max;

    public const int MemoryBytes = Size * (sizeof(ulong) + sizeof(ushort));

    private readonly ulong[] _classes = new ulong[Size];
    private readonly ushort[] _steps = new ushort[Size];
    private readonly byte[] _lengths;

    /// <summary>Builds the table of a complete code.</summary>
    public CodebookTable(byte[] lengths, ushort[] codes)
    {
        _lengths = lengths;
        byte[] first = new byte[Size];
        for (int c = 0; c < lengths.Length; c++)
        {
            for (int index = codes[c]; lengths[c] != 0 && index < Size; index += 1 << lengths[c])
            {
                first[index] = (byte)c;
            }
        }

        for (int index = 0; index < Size; index++)
        {
            Fill(index, first);
        }
    }

    /// <summary>The classes of each entry, the first in the lowest byte.</summary>
    public ReadOnlySpan<ulong> Classes => _classes;

    /// <summary>Each entry's class count (high byte) and total code length in bits (low byte); neither is 0.</summary>
    public ReadOnlySpan<ushort> Steps => _steps;

    /// <summary>Bits of each class's code.</summary>
    public ReadOnlySpan<byte> Lengths => _lengths;

    private void Fill(int index, byte[] first)
    {
        int bits = 0;
        int count = 0;
        while (count < MaxClasses)
        {
            byte next = first[index >> bits];
            if (bits + _lengths[next] > CodeLengths.Max)
            {
                break; // the next code extends past the index bits
            }

            _classes[index] |= (ulong)next << (8 * count++);
            bits += _lengths[next];
        }

        _steps[index] = (ushort)((count << 8) | bits);
    }
}
