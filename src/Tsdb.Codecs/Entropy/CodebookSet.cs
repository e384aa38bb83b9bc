using System.Diagnostics.CodeAnalysis;

namespace Tsdb.Codecs.Entropy;

/// <summary>The codebooks the columns of one block share, numbered from 0. Immutable and thread-safe.</summary>
/// <remarks>Stored as their count (u8) and the codebooks (authoritative: docs/formats/chunks.md#codebooks).</remarks>
internal sealed class CodebookSet
{
    /// <summary>The maximum number of codebooks in a set.</summary>
    public const int MaxCount = 64;

    private readonly Codebook[] _codebooks;

    internal CodebookSet(Codebook[] codebooks)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(codebooks.Length, MaxCount, nameof(codebooks));
        _codebooks = codebooks;
    }

    /// <summary>The empty set; columns are then encoded without codebooks.</summary>
    public static CodebookSet Empty { get; } = new([]);

    /// <summary>The number of codebooks.</summary>
    public int Count => _codebooks.Length;

    /// <summary>Bytes <see cref="Write"/> needs.</summary>
    public int LengthBytes => 1 + (_codebooks.Length * Codebook.LengthBytes);

    /// <summary>The current memory use in bytes; grows once columns are decoded.</summary>
    public long MemoryBytes => _codebooks.Sum(codebook => (long)codebook.MemoryBytes);

    /// <summary>Releases the decoding tables (20 KiB each) not used since the last call. They are rebuilt on demand.</summary>
    public void ReleaseIdleTables()
    {
        foreach (Codebook codebook in _codebooks)
        {
            codebook.ReleaseIdleTable();
        }
    }

    internal Codebook this[int number] => _codebooks[number];

    /// <summary>Reads a stored set, which must span all of the bytes. Returns false if it is invalid.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, [NotNullWhen(true)] out CodebookSet? codebooks)
    {
        codebooks = null;
        if (source.IsEmpty || source[0] > MaxCount || source.Length != 1 + (source[0] * Codebook.LengthBytes))
        {
            return false;
        }

        var all = new Codebook[source[0]];
        for (int i = 0; i < all.Length; i++)
        {
            if (!Codebook.TryRead(source.Slice(1 + (i * Codebook.LengthBytes), Codebook.LengthBytes), out Codebook? codebook))
            {
                return false;
            }

            all[i] = codebook;
        }

        codebooks = new CodebookSet(all);
        return true;
    }

    /// <summary>Stores the set in the first <see cref="LengthBytes"/> bytes of the destination.</summary>
    public void Write(Span<byte> destination)
    {
        destination[0] = (byte)_codebooks.Length;
        for (int i = 0; i < _codebooks.Length; i++)
        {
            _codebooks[i].Write(destination.Slice(1 + (i * Codebook.LengthBytes), Codebook.LengthBytes));
        }
    }

    /// <summary>Finds the cheapest codebook for the class counts, preferring the lowest number. Returns false if none covers every class.</summary>
    internal bool TryChoose(ReadOnlySpan<long> counts, out int number, out long bits)
    {
        number = -1;
        bits = long.MaxValue;
        Span<byte> occurring = stackalloc byte[ResidualClasses.Count];
        int count = 0;
        for (int c = 0; c < counts.Length; c++)
        {
            occurring[count] = (byte)c;
            count += counts[c] != 0 ? 1 : 0;
        }

        occurring = occurring[..count];
        for (int i = 0; i < _codebooks.Length; i++)
        {
            long cost = CostBits(_codebooks[i].Lengths, counts, occurring, bits);
            if (cost < bits)
            {
                number = i;
                bits = cost;
            }
        }

        return number >= 0;
    }

    /// <summary>Returns the encoded size in bits, or the limit if the size reaches it or a class has no code.</summary>
    private static long CostBits(ReadOnlySpan<byte> lengths, ReadOnlySpan<long> counts, ReadOnlySpan<byte> occurring, long limit)
    {
        long cost = 0;
        foreach (byte c in occurring)
        {
            cost += counts[c] * lengths[c];
            if (lengths[c] == 0 || cost >= limit)
            {
                return limit;
            }
        }

        return cost;
    }
}
