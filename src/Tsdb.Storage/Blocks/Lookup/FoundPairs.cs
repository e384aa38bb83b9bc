using System.IO.Hashing;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>
/// Remembers the numbers of the name=value pairs that were looked up last: a selector looks each up twice, to count its series and to copy them, and a
/// dashboard asks for the same ones in each panel. Safe for concurrent use.
/// </summary>
/// <remarks>Each pair has one place, which it shares with others: the last one found is there. Long values are not remembered.</remarks>
internal sealed class FoundPairs
{
    private const int Places = 128;
    private const int LongestValueBytes = 64;

    private readonly Found?[] _found = new Found?[Places];

    /// <summary>Finds the number of a value of the label with a number.</summary>
    public bool TryFind(int label, ReadOnlySpan<byte> value, out uint pair)
    {
        Found? found = Volatile.Read(ref _found[PlaceOf(label, value)]);
        pair = found?.Pair ?? 0;
        return found is not null && found.Label == label && value.SequenceEqual(found.Value);
    }

    /// <summary>Remembers the number of a pair.</summary>
    public void Remember(int label, ReadOnlySpan<byte> value, uint pair)
    {
        if (value.Length <= LongestValueBytes)
        {
            Volatile.Write(ref _found[PlaceOf(label, value)], new Found(label, value.ToArray(), pair));
        }
    }

    private static int PlaceOf(int label, ReadOnlySpan<byte> value) => (int)((XxHash3.HashToUInt64(value) + (ulong)label) % Places);

    private sealed record Found(int Label, byte[] Value, uint Pair);
}
