using System.Buffers;
using System.IO.Hashing;
using Tsdb.Model.Labels;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>
/// A blocked Bloom filter that rules out name=value pairs without reading the block's tables (Bloom, CACM 1970; all bits of a pair are in one 512-bit group:
/// Putze, Sanders, Singler 2007). Safe for concurrent use.
/// </summary>
/// <remarks>
/// <code>
///  groups of 64 bytes, at least one; 10 bits a pair
///  h: XxHash3 (64 bits, seed 0) of name, FF, value, FF        group: (h >> 32) * groups >> 32
///  bits: six times nine bits of h * 0x9E3779B97F4A7C15 modulo 2^64, from bit 10 upwards
/// </code>
/// Authoritative: docs/formats/blocks.md#bloom-filter.
/// </remarks>
internal sealed class BloomFilter
{
    private const int GroupBytes = 64;
    private const int BitsPerPair = 10;
    private const int Probes = 6;
    private const int ProbeBits = 9;
    private const int FirstProbeBit = 10;
    private const ulong Mixer = 0x9E3779B97F4A7C15; // 2^64 over the golden ratio
    private const int MaxStackBytes = 512;

    private readonly Section _section;

    /// <summary>Wraps the section and validates its length.</summary>
    public BloomFilter(Section section)
    {
        section.Require(section.LengthBytes > 0 && section.LengthBytes % GroupBytes == 0, 0, "the length is not a positive multiple of the group size");
        _section = section;
    }

    /// <summary>Returns the filter size in bytes for a number of distinct pairs.</summary>
    public static int LengthFor(long pairCount) =>
        checked((int)(Math.Max(1, ((pairCount * BitsPerPair) + (GroupBytes * 8) - 1) / (GroupBytes * 8)) * GroupBytes));

    /// <summary>Adds a pair to the bytes of a filter.</summary>
    /// <param name="hash">The hash of the pair's canonical bytes.</param>
    /// <param name="groups">The filter's bytes.</param>
    public static void Add(ulong hash, Span<byte> groups)
    {
        Span<byte> group = groups.Slice(GroupOf(hash, groups.Length), GroupBytes);
        for (int i = 0; i < Probes; i++)
        {
            int bit = BitOf(hash, i);
            group[bit / 8] |= (byte)(1 << (bit % 8));
        }
    }

    /// <summary>False when no series has the pair; true when one may have.</summary>
    public bool MayContain(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        int length = name.Length + value.Length + 2;
        byte[]? rented = length > MaxStackBytes ? ArrayPool<byte>.Shared.Rent(length) : null;
        Span<byte> label = (rented ?? stackalloc byte[MaxStackBytes])[..length];
        name.CopyTo(label);
        label[name.Length] = CanonicalLabels.Terminator;
        value.CopyTo(label[(name.Length + 1)..]);
        label[^1] = CanonicalLabels.Terminator;
        bool mayContain = MayContain(XxHash3.HashToUInt64(label));
        if (rented is not null)
        {
            ArrayPool<byte>.Shared.Return(rented);
        }

        return mayContain;
    }

    private bool MayContain(ulong hash)
    {
        ReadOnlySpan<byte> group = _section.Bytes.Slice(GroupOf(hash, _section.LengthBytes), GroupBytes);
        for (int i = 0; i < Probes; i++)
        {
            int bit = BitOf(hash, i);
            if ((group[bit / 8] & (1 << (bit % 8))) == 0)
            {
                return false;
            }
        }

        return true;
    }

    private static int GroupOf(ulong hash, int lengthBytes) => (int)(((hash >> 32) * (ulong)(lengthBytes / GroupBytes)) >> 32) * GroupBytes;

    private static int BitOf(ulong hash, int probe) => (int)((hash * Mixer) >> (FirstProbeBit + (ProbeBits * probe))) & ((1 << ProbeBits) - 1);
}
