using System.Diagnostics.CodeAnalysis;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Tsdb.Ingest.SeriesKeys;

/// <summary>Stands for a series key in a cache, in 16 bytes: 108 bits of its XXH128 hash, and its length. See decision 0011.</summary>
/// <remarks>The seeds are random per process, so digests are never stored or sent, and a sender cannot predict them.</remarks>
internal readonly record struct KeyDigest(ulong Low, ulong High)
{
    private const ulong LengthMask = (1 << 20) - 1;

    private static readonly long KeySeed = NewSeed();
    private static readonly long ScopeSeed = NewSeed();

    /// <summary>The key's length modulo 1 MiB, which tells a reader how much of a text to hash for a predicted key.</summary>
    public int KeyLength => (int)(High & LengthMask);

    [UnscopedRef]
    public ReadOnlySpan<byte> Bytes => MemoryMarshal.AsBytes(new ReadOnlySpan<KeyDigest>(in this));

    /// <summary>Returns the digest of a key within a scope from <see cref="ScopeOf"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static KeyDigest Of(ReadOnlySpan<byte> key, UInt128 scope = default)
    {
        UInt128 hash = XxHash128.HashToUInt128(key, KeySeed) ^ scope;
        return new KeyDigest((ulong)hash, ((ulong)(hash >> 64) & ~LengthMask) | ((ulong)key.Length & LengthMask));
    }

    /// <summary>Hashes the inputs besides the key that determine a series, such as a request's database. Empty gives the default scope.</summary>
    public static UInt128 ScopeOf(ReadOnlySpan<byte> inputs) => inputs.IsEmpty ? default : XxHash128.HashToUInt128(inputs, ScopeSeed);

#pragma warning disable RS0030 // the seeds must be unpredictable, and no behavior depends on their values
    private static long NewSeed() => Random.Shared.NextInt64(long.MinValue, long.MaxValue);
#pragma warning restore RS0030
}
