using System.IO.Hashing;
using Tsdb.Model.Collections;

namespace Tsdb.Storage.Head.Series;

/// <summary>Interns label names and values, numbering them in insertion order.</summary>
/// <remarks>Single writer, lock-free readers.</remarks>
internal sealed class SeriesSymbols
{
    private readonly ByteArena _bytes = new();
    private readonly PagedArray<ulong> _addresses = new(); // by symbol
    private readonly HashIndex _index;
    private uint _count;

    /// <summary>Creates an empty table.</summary>
    public SeriesSymbols() => _index = new HashIndex();

    /// <summary>Copies a subset of another table's symbols. The source may grow concurrently.</summary>
    public SeriesSymbols(SeriesSymbols from, Renumbering symbols)
    {
        foreach (uint symbol in symbols.Former)
        {
            _addresses.Add(_count++) = _bytes.Add(from[symbol]);
        }

        _index = from._index.Select(symbols.Find);
    }

    /// <summary>The text of a symbol.</summary>
    public ReadOnlySpan<byte> this[uint symbol] => _bytes[_addresses[symbol]];

    /// <summary>Prefetches the strings of the given symbols.</summary>
    public void Prefetch(ReadOnlySpan<uint> symbols)
    {
        foreach (uint symbol in symbols)
        {
            _addresses.Prefetch(symbol);
        }

        foreach (uint symbol in symbols)
        {
            _bytes.Prefetch(_addresses[symbol]);
        }
    }

    /// <summary>Finds the symbol of <paramref name="text"/>.</summary>
    public bool TryFind(ReadOnlySpan<byte> text, out uint symbol) => TryFind(text, HashOf(text), out symbol);

    /// <summary>Prefetches the index entry of a string: see <see cref="HashIndex.Prefetch"/>.</summary>
    public void Prefetch(ReadOnlySpan<byte> text) => _index.Prefetch(HashOf(text));

    /// <summary>The symbol of <paramref name="text"/>, added when it is new. Writer only.</summary>
    public uint GetOrAdd(ReadOnlySpan<byte> text)
    {
        uint hash = HashOf(text);
        if (TryFind(text, hash, out uint symbol))
        {
            return symbol;
        }

        symbol = _count++;
        _addresses.Add(symbol) = _bytes.Add(text);
        _index.Add(hash, symbol);
        return symbol;
    }

    private bool TryFind(ReadOnlySpan<byte> text, uint hash, out uint symbol)
    {
        HashIndex.Candidates candidates = _index.Find(hash);
        while (candidates.TryNext(out symbol))
        {
            if (this[symbol].SequenceEqual(text))
            {
                return true;
            }
        }

        return false;
    }

    private static uint HashOf(ReadOnlySpan<byte> text) => (uint)XxHash3.HashToUInt64(text);
}
