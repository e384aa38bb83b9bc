using System.Buffers;
using System.IO.Hashing;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Collections;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Head.Series;

/// <summary>The series of one shard: gives each label set a slot number and finds slots by their labels.</summary>
/// <remarks>
/// A label set is stored as the varint numbers of its <c>name=value</c> pairs, so each string is stored once and each pair's posting list is
/// one step away. There are no managed objects per series, pair or string. Nothing is ever removed: idle series are evicted by copying the others
/// into a new table.
/// <para>
/// Thread safety: one writer at a time (the shard lock guards <see cref="GetOrAdd"/>, <see cref="Restore"/>, <see cref="CompleteRestore"/> and
/// <see cref="NextSlot"/>). The other members are lock-free, and see every series whose slot was published to the calling thread, and possibly
/// newer ones. A series' labels are readable before its slot appears in any posting list.
/// </para>
/// </remarks>
internal sealed class SeriesTable : ILabelIndex
{
    private readonly SeriesSymbols _symbols;
    private readonly LabelPairTable _pairs;
    private readonly PostingLists _postings = new();
    private readonly SeriesLabels _labels;
    private readonly LabelSetEncoder _encoder; // writer only
    private readonly LabelSetEncoder _typedEncoder; // typed series share no pair with the other fields of their rows, which come between them
    private int _count;
    private uint _seriesLimit; // published after all data of the series below it
    private uint _greatestSlot; // writer only
    private volatile bool _isOutOfOrder; // a posting list may be unsorted; readers then sort their copy

    /// <summary>Creates an empty table.</summary>
    public SeriesTable()
    {
        _symbols = new SeriesSymbols();
        _pairs = new LabelPairTable();
        _labels = new SeriesLabels(_symbols, _pairs);
        Identities = new HashIndex();
        _encoder = new LabelSetEncoder(_symbols, _pairs);
        _typedEncoder = new LabelSetEncoder(_symbols, _pairs);
    }

    /// <summary>Copies a subset of another table's series, keeping their slots. The source may grow concurrently.</summary>
    /// <param name="from">The source table.</param>
    /// <param name="slots">Ascending slots below the source's <see cref="SeriesLimit"/>.</param>
    /// <remarks>Much faster than adding the series: each string and pair is copied once, in storage order, without hashing.</remarks>
    public SeriesTable(SeriesTable from, ReadOnlySpan<uint> slots)
    {
        var symbols = new Renumbering();
        var pairs = new Renumbering();
        foreach (uint slot in slots)
        {
            ReadOnlySpan<byte> former = from.PairsOf(slot);
            for (int position = 0; position < former.Length;)
            {
                Varint.TryReadUInt32(former, ref position, out uint pair);
                if (pairs.Add(pair))
                {
                    symbols.Add(from._pairs[pair].Name);
                    symbols.Add(from._pairs[pair].Value);
                }
            }
        }

        _symbols = new SeriesSymbols(from._symbols, symbols);
        _pairs = new LabelPairTable(from._pairs, pairs, symbols);
        _labels = new SeriesLabels(_symbols, _pairs);
        _encoder = new LabelSetEncoder(_symbols, _pairs);
        _typedEncoder = new LabelSetEncoder(_symbols, _pairs);
        foreach (uint slot in slots)
        {
            Add(slot, _encoder.Encode(from.PairsOf(slot), pairs));
        }

        Identities = from.Identities.Select(slot => Contains(slot) ? slot : uint.MaxValue);
        Publish(slots.Length);
    }

    /// <summary>The slots by the <see cref="HashOf"/> of their labels. Only a restore adds to it from outside.</summary>
    public HashIndex Identities { get; }

    public int Count => Volatile.Read(ref _count);

    /// <inheritdoc/>
    public int SeriesCount => Count;

    /// <inheritdoc/>
    public uint SeriesLimit => Volatile.Read(ref _seriesLimit);

    /// <summary>The slot for the next new series. It never decreases, because slots are not reused within a data directory.</summary>
    /// <exception cref="ArgumentOutOfRangeException">Set below its value.</exception>
    public uint NextSlot
    {
        get;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, field);
            field = value;
        }
    }

    /// <summary>Returns the slot of a label set, allocating one if it is new.</summary>
    /// <exception cref="ArgumentException">The labels are not canonical, so replay would reject them.</exception>
    /// <exception cref="LimitExceededException">All slot numbers are used up.</exception>
    public uint GetOrAdd(ReadOnlySpan<byte> canonicalLabels)
    {
        uint hash = HashOf(canonicalLabels);
        Identities.Prefetch(hash); // arrives while the labels are checked
        if (!CanonicalLabels.IsCanonical(canonicalLabels))
        {
            throw new ArgumentException("The labels must be canonical: valid UTF-8, sorted by name, unique and non-empty.", nameof(canonicalLabels));
        }

        if (TryFind(canonicalLabels, hash, out uint slot))
        {
            return slot;
        }

        slot = NextSlot;
        if (slot == uint.MaxValue)
        {
            throw new LimitExceededException("A shard needs another series slot", uint.MaxValue, "none: restore into a new data directory");
        }

        Add(slot, hash, Encode(canonicalLabels));
        return slot;
    }

    /// <summary>The hash of a label set. Checkpoints store it, so it never changes.</summary>
    public static uint HashOf(ReadOnlySpan<byte> canonicalLabels) => (uint)XxHash3.HashToUInt64(canonicalLabels);

    public bool Contains(uint slot) => _labels.Contains(slot);

    /// <summary>Finds the slot of a label set.</summary>
    public bool TryFind(ReadOnlySpan<byte> canonicalLabels, out uint slot) => TryFind(canonicalLabels, HashOf(canonicalLabels), out slot);

    /// <summary>
    /// Adds a series under its previous slot, in any slot order, and raises <see cref="NextSlot"/> beyond it. Call <see cref="CompleteRestore"/> after the last
    /// one.
    /// </summary>
    /// <returns>
    /// The slot to use. It differs from <paramref name="slot"/> if the label set already exists: the series was evicted and recreated under a new slot, and
    /// both are being replayed.
    /// </returns>
    /// <exception cref="ArgumentException">The slot belongs to another label set, or is not a possible slot.</exception>
    public uint Restore(uint slot, ReadOnlySpan<byte> canonicalLabels)
    {
        // The series is nearly always new, so encode it while the index entry is fetched. Encoding an existing one changes nothing.
        uint hash = HashOf(canonicalLabels);
        Identities.Prefetch(hash);
        ReadOnlySpan<byte> pairs = Encode(canonicalLabels);
        if (TryFind(canonicalLabels, hash, out uint known))
        {
            NextSlot = Math.Max(NextSlot, slot == uint.MaxValue ? slot : slot + 1);
            return known;
        }

        if (slot == uint.MaxValue || _labels.Contains(slot))
        {
            throw new ArgumentException($"Slot {slot} already belongs to another series or is out of range.", nameof(slot));
        }

        Add(slot, hash, pairs);
        return slot;
    }

    /// <summary>Adds a pair under the next number. Returns false if it exists.</summary>
    public bool TryRestorePair(LabelView label) => _pairs.Count == _pairs.GetOrAdd(_symbols.GetOrAdd(label.Name), _symbols.GetOrAdd(label.Value));

    /// <summary>Adds a new series, given as in <see cref="PairsOf"/>, under its previous slot. The caller adds it to <see cref="Identities"/>.</summary>
    public void RestoreEncoded(uint slot, ReadOnlySpan<byte> pairs)
    {
        Add(slot, pairs);
        Publish(_count + 1);
    }

    /// <summary>Sorts the posting lists that <see cref="Restore"/> left unsorted. Call before publishing the table to readers.</summary>
    public void CompleteRestore()
    {
        if (!_isOutOfOrder)
        {
            return;
        }

        var scratch = new PostingBuffer();
        for (uint pair = 0; pair < _pairs.Count; pair++)
        {
            _postings.Sort(ref _pairs[pair].Postings, scratch);
        }

        _isOutOfOrder = false;
    }

    /// <inheritdoc/>
    public void CopyAll(PostingBuffer postings) => _labels.CopySlots(postings);

    /// <inheritdoc/>
    public IPairReader ReadPairs() => new HeadPairReader(this, _symbols, _pairs, _postings);

    /// <summary>True if a posting list may be unsorted. Set before the entry that breaks the order is published.</summary>
    public bool IsOutOfOrder => _isOutOfOrder;

    /// <summary>The number of series in a namespace, without colocated copies, which no client has asked for.</summary>
    public int CountOf(SeriesNamespace space)
    {
        if (!space.IsDefault)
        {
            int copies = space.IsTyped ? CountPostings(space.Colocated.NameUtf8.Span, space.Colocated.ValueUtf8.Span) : 0;
            return CountPostings(SeriesNamespace.MarkerUtf8, space.Owner.ValueUtf8.Span) - copies;
        }

        int count = Count;
        (uint pair, int left) = _symbols.TryFind(SeriesNamespace.MarkerUtf8, out uint owner) ? _pairs.ChainOf(owner) : default;
        for (; left > 0; pair = _pairs[pair].OlderOfName - 1, left--)
        {
            count -= SeriesOf(pair);
        }

        return Math.Max(0, count); // other namespaces may have added series concurrently
    }

    /// <summary>The number of distinct <c>name=value</c> pairs, which are numbered from 0.</summary>
    public uint PairCount => _pairs.Count;

    /// <summary>The label's name in a pair.</summary>
    public ReadOnlySpan<byte> NameOf(uint pair) => _symbols[_pairs[pair].Name];

    /// <summary>The label's value in a pair.</summary>
    public ReadOnlySpan<byte> ValueOf(uint pair) => _symbols[_pairs[pair].Value];

    /// <summary>The number of series that have a pair.</summary>
    public int SeriesOf(uint pair) => Volatile.Read(ref _pairs[pair].Postings.Count);

    /// <summary>Returns the number of series with <c>name=value</c>.</summary>
    public int CountPostings(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        _symbols.TryFind(name, out uint nameSymbol)
        && _symbols.TryFind(value, out uint valueSymbol)
        && _pairs.TryFind(nameSymbol, valueSymbol, out uint pair)
            ? SeriesOf(pair)
            : 0;

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">There is no such series.</exception>
    public void CopyLabels(uint series, IBufferWriter<byte> canonicalLabels) => _labels.Copy(series, canonicalLabels);

    /// <inheritdoc/>
    public LabelReader ReadLabels(byte[][]? names) => new HeadLabelReader(
        _labels, _pairs, _symbols, names is null ? null : Array.ConvertAll(names, name => _symbols.TryFind(name, out uint symbol) ? symbol : IPairReader.None));

    /// <inheritdoc cref="SeriesLabels.PrefetchPairs"/>
    public void PrefetchPairs(ReadOnlySpan<uint> series) => _labels.PrefetchPairs(series);

    /// <summary>Prepares to copy the labels of some series: see <see cref="SeriesLabels.Prefetch"/>.</summary>
    public void PrefetchLabels(ReadOnlySpan<uint> series) => _labels.Prefetch(series);

    /// <summary>The pairs of a series: see <see cref="SeriesLabels.PairsOf"/>.</summary>
    public ReadOnlySpan<byte> PairsOf(uint series) => _labels.PairsOf(series);

    /// <summary>Compares two pairs by the texts of their names, then of their values.</summary>
    public int ComparePairs(uint left, uint right)
    {
        ref readonly LabelPairTable.Pair leftPair = ref _pairs[left];
        ref readonly LabelPairTable.Pair rightPair = ref _pairs[right];
        return leftPair.Name != rightPair.Name
            ? _symbols[leftPair.Name].SequenceCompareTo(_symbols[rightPair.Name])
            : _symbols[leftPair.Value].SequenceCompareTo(_symbols[rightPair.Value]);
    }

    private ReadOnlySpan<byte> Encode(ReadOnlySpan<byte> canonicalLabels) =>
        (SeriesNamespace.KindOf(canonicalLabels) == NamespaceKind.Typed ? _typedEncoder : _encoder).Encode(canonicalLabels);

    private void Add(uint slot, uint hash, ReadOnlySpan<byte> pairs)
    {
        Add(slot, pairs);
        Identities.Add(hash, slot);
        Publish(_count + 1);
    }

    private void Add(uint slot, ReadOnlySpan<byte> pairs)
    {
        _labels.Add(slot, pairs);
        _isOutOfOrder |= slot < _greatestSlot;
        _greatestSlot = Math.Max(_greatestSlot, slot);
        NextSlot = Math.Max(NextSlot, slot + 1);
        for (int position = 0; position < pairs.Length;)
        {
            _postings.Append(ref _labels.NextPair(pairs, ref position).Postings, slot);
        }
    }

    private void Publish(int count)
    {
        Volatile.Write(ref _count, count);
        Volatile.Write(ref _seriesLimit, _greatestSlot + 1);
    }

    private bool TryFind(ReadOnlySpan<byte> canonicalLabels, uint hash, out uint slot)
    {
        HashIndex.Candidates candidates = Identities.Find(hash);
        while (candidates.TryNext(out slot))
        {
            if (_labels.Matches(slot, canonicalLabels))
            {
                return true;
            }
        }

        return false;
    }
}
