using System.Runtime.CompilerServices;
using Tsdb.Model.Collections;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Head.Series;

/// <summary>Numbers each distinct <c>name=value</c> pair, stores its posting list, and chains the pairs of each label name.</summary>
/// <remarks>
/// Single writer, lock-free readers: a pair is readable before its number can be found. Nearly every value belongs to one name, and to that name's typed form
/// if its table has strings. So the first two pairs of a value are indexed by the value's symbol, and only further pairs by hash.
/// </remarks>
internal sealed class LabelPairTable
{
    private readonly PagedArray<Pair> _pairs = new();
    private readonly PagedArray<long> _chains = new(); // by name symbol: its number of pairs in the upper half, the newest in the lower
    private readonly PagedArray<uint> _names = new(); // the symbols that have a chain
    private readonly PagedArray<uint>[] _ofValue = [new(), new()]; // by value symbol: its first and its second pair, + 1; 0 for none
    private readonly HashIndex _index = new(); // of the other pairs
    private uint _count;
    private uint _nameCount;

    /// <summary>Creates an empty table.</summary>
    public LabelPairTable()
    {
    }

    /// <summary>Copies a subset of another table's pairs, without their posting lists. The source may grow concurrently.</summary>
    public LabelPairTable(LabelPairTable from, Renumbering pairs, Renumbering symbols)
    {
        foreach (uint pair in pairs.Former)
        {
            Add(symbols.Find(from[pair].Name), symbols.Find(from[pair].Value));
        }
    }

    /// <summary>The number of pairs, which are numbered from 0.</summary>
    public uint Count => Volatile.Read(ref _count);

    public ref Pair this[uint pair] => ref _pairs[pair];

    public void Prefetch(uint pair) => _pairs.Prefetch(pair);

    /// <summary>Finds the pair of two symbols.</summary>
    public bool TryFind(uint name, uint value, out uint pair)
    {
        foreach (PagedArray<uint> byValue in _ofValue)
        {
            ref uint entry = ref byValue.Find(value);
            pair = Unsafe.IsNullRef(ref entry) ? uint.MaxValue : Volatile.Read(ref entry) - 1;
            if (pair == uint.MaxValue)
            {
                return false;
            }

            if (_pairs[pair].Name == name)
            {
                return true;
            }
        }

        HashIndex.Candidates candidates = _index.Find(HashOf(name, value));
        while (candidates.TryNext(out pair))
        {
            ref readonly Pair candidate = ref _pairs[pair];
            if (candidate.Name == name && candidate.Value == value)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The pair of two symbols, added when it is new. Writer only.</summary>
    public uint GetOrAdd(uint name, uint value) => TryFind(name, value, out uint pair) ? pair : Add(name, value);

    /// <summary>Adds a new pair and returns its number. Writer only.</summary>
    public uint Add(uint name, uint value)
    {
        uint pair = _count;
        (uint newest, int older) = ChainOf(name);
        _pairs.Add(pair) = new Pair { Name = name, Value = value, OlderOfName = older == 0 ? 0 : newest + 1 };
        Volatile.Write(ref _chains.Add(name), ((older + 1L) << 32) | pair);
        if (older == 0)
        {
            _names.Add(_nameCount) = name;
            Volatile.Write(ref _nameCount, _nameCount + 1);
        }

        Index(name, value, pair);
        Volatile.Write(ref _count, pair + 1);
        return pair;
    }

    /// <summary>The newest pair of a name, which heads the <see cref="Pair.OlderOfName"/> chain, and the chain's length.</summary>
    public (uint Newest, int Count) ChainOf(uint name)
    {
        ref long stored = ref _chains.Find(name);
        long chain = Unsafe.IsNullRef(ref stored) ? 0 : Volatile.Read(ref stored);
        return ((uint)chain, (int)(chain >> 32));
    }

    /// <summary>The number of label names.</summary>
    public int NameCount => (int)Volatile.Read(ref _nameCount);

    /// <summary>Adds the symbols of all label names, oldest first.</summary>
    public void CopyNames(PostingBuffer names)
    {
        uint count = Volatile.Read(ref _nameCount);
        for (uint i = 0; i < count; i++)
        {
            names.Add(_names[i]);
        }
    }

    private void Index(uint name, uint value, uint pair)
    {
        foreach (PagedArray<uint> byValue in _ofValue)
        {
            ref uint entry = ref byValue.Add(value);
            if (entry == 0)
            {
                Volatile.Write(ref entry, pair + 1);
                return;
            }
        }

        _index.Add(HashOf(name, value), pair);
    }

    // Fibonacci hashing of both symbols; the upper half is the well-mixed one.
    private static uint HashOf(uint name, uint value) => (uint)(((((ulong)name << 32) | value) * 0x9E37_79B9_7F4A_7C15) >> 32);

    public struct Pair
    {
        /// <summary>The name's symbol.</summary>
        public uint Name;

        /// <summary>The value's symbol.</summary>
        public uint Value;

        /// <summary>The previous pair of the same name + 1; 0 for the first.</summary>
        public uint OlderOfName;

        /// <summary>The series that have the pair.</summary>
        public PostingListHead Postings;
    }
}
