using System.IO.Hashing;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>Caches the ids of recently looked-up name=value pairs, because dashboard panels repeat the same pairs. Safe for concurrent use.</summary>
/// <remarks>Direct-mapped: a colliding pair replaces the previous entry. Long values are not cached.</remarks>
internal sealed class PairLookupCache
{
    private const int SlotCount = 128;
    private const int MaxValueBytes = 64;

    private readonly Found?[] _found = new Found?[SlotCount];

    /// <summary>Looks up a pair's id by label index and value.</summary>
    public bool TryFind(int label, ReadOnlySpan<byte> value, out uint pair)
    {
        Found? found = Volatile.Read(ref _found[SlotOf(label, value)]);
        pair = found?.Pair ?? 0;
        return found is not null && found.Label == label && value.SequenceEqual(found.Value);
    }

    public void Add(int label, ReadOnlySpan<byte> value, uint pair)
    {
        if (value.Length <= MaxValueBytes)
        {
            Volatile.Write(ref _found[SlotOf(label, value)], new Found(label, value.ToArray(), pair));
        }
    }

    private static int SlotOf(int label, ReadOnlySpan<byte> value) => (int)((XxHash3.HashToUInt64(value) + (ulong)label) % SlotCount);

    private sealed record Found(int Label, byte[] Value, uint Pair);
}
