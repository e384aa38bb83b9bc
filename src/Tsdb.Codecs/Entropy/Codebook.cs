using System.Diagnostics.CodeAnalysis;

namespace Tsdb.Codecs.Entropy;

/// <summary>A prefix code for classes: canonical, complete, at most <see cref="CodeLengths.Max"/> bits a code. Immutable and thread-safe.</summary>
/// <remarks>
/// Stored as its code lengths, two classes a byte, the lower class in the low nibble (authoritative: docs/formats/chunks.md#codebooks). Codes ascend with
/// length and then class, as in RFC 1951, and are written with their first bit lowest.
/// </remarks>
internal sealed class Codebook
{
    /// <summary>Bytes of a stored codebook.</summary>
    public const int LengthBytes = ResidualClasses.Count / 2;

    private readonly byte[] _lengths;
    private readonly ushort[] _codes;
    private CodebookTable? _table; // built lazily; a race may build it twice
    private volatile bool _isTableUsed; // since the last call of ReleaseIdleTable

    private Codebook(byte[] lengths)
    {
        _lengths = lengths;
        _codes = Canonical(lengths);
    }

    /// <summary>Bits of each class's code; 0 where it has none.</summary>
    public ReadOnlySpan<byte> Lengths => _lengths;

    /// <summary>The code of each class, its first bit lowest.</summary>
    public ReadOnlySpan<ushort> Codes => _codes;

    /// <summary>The decoding table (20 KiB), built lazily.</summary>
    public CodebookTable Table
    {
        get
        {
            if (!_isTableUsed)
            {
                _isTableUsed = true; // not written each time, as readers share its cache line
            }

            return Volatile.Read(ref _table) ?? (_table = new CodebookTable(_lengths, _codes));
        }
    }

    /// <summary>Releases the table unless it was used since the last call. It is rebuilt on demand.</summary>
    public void ReleaseIdleTable()
    {
        if (!_isTableUsed)
        {
            Volatile.Write(ref _table, null);
        }

        _isTableUsed = false;
    }

    /// <summary>The current memory use in bytes.</summary>
    public int MemoryBytes => _lengths.Length + (_codes.Length * sizeof(ushort)) + (Volatile.Read(ref _table) is null ? 0 : CodebookTable.MemoryBytes);

    /// <summary>Builds the optimal code for the class counts.</summary>
    public static Codebook For(ReadOnlySpan<long> counts)
    {
        Span<long> atLeastTwo = stackalloc long[ResidualClasses.Count];
        counts.CopyTo(atLeastTwo);

        // A complete code needs 2 classes, so pad with those of the integers 0 and 1.
        for (int c = ResidualClasses.SmallBias; c <= ResidualClasses.SmallBias + 1; c++)
        {
            if (atLeastTwo.Length - atLeastTwo.Count(0L) < 2)
            {
                atLeastTwo[c] = Math.Max(atLeastTwo[c], 1);
            }
        }

        return new Codebook(CodeLengths.Of(atLeastTwo));
    }

    /// <summary>Reads a stored codebook; returns false if it is not a complete code.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, [NotNullWhen(true)] out Codebook? codebook)
    {
        codebook = null;
        if (source.Length != LengthBytes)
        {
            return false;
        }

        byte[] lengths = new byte[ResidualClasses.Count];
        int space = 1 << CodeLengths.Max;
        for (int c = 0; c < lengths.Length; c++)
        {
            int length = (source[c / 2] >> (4 * (c & 1))) & 15;
            lengths[c] = (byte)length;
            if (length > CodeLengths.Max)
            {
                return false;
            }

            space -= length == 0 ? 0 : 1 << (CodeLengths.Max - length);
        }

        if (space != 0)
        {
            return false;
        }

        codebook = new Codebook(lengths);
        return true;
    }

    /// <summary>Stores the codebook in <see cref="LengthBytes"/> bytes.</summary>
    public void Write(Span<byte> destination)
    {
        for (int i = 0; i < LengthBytes; i++)
        {
            destination[i] = (byte)(_lengths[2 * i] | (_lengths[(2 * i) + 1] << 4));
        }
    }

    /// <summary>
    /// Returns the encoded size of the counted classes in bits, excluding raw bits. A class without a code costs <paramref name="missingBits"/>.
    /// </summary>
    public long CostBits(ReadOnlySpan<long> counts, long missingBits)
    {
        long bits = 0;
        for (int c = 0; c < counts.Length; c++)
        {
            bits += counts[c] * (_lengths[c] != 0 ? _lengths[c] : missingBits);
        }

        return bits;
    }

    private static ushort[] Canonical(byte[] lengths)
    {
        ushort[] codes = new ushort[lengths.Length];
        int code = 0;
        for (int length = 1; length <= CodeLengths.Max; length++, code <<= 1)
        {
            for (int c = 0; c < lengths.Length; c++)
            {
                if (lengths[c] == length)
                {
                    codes[c] = Reverse(code++, length);
                }
            }
        }

        return codes;
    }

    private static ushort Reverse(int code, int length)
    {
        int reversed = 0;
        for (int i = 0; i < length; i++)
        {
            reversed |= ((code >> i) & 1) << (length - 1 - i);
        }

        return (ushort)reversed;
    }
}
