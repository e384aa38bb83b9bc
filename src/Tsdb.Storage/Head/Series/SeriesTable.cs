using System.Buffers;
using System.IO.Hashing;
using Tsdb.Encoding.Bits;
using Tsdb.Model.Collections;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Head.Series;

/// <summary>The series of one shard: gives each label set a slot number and finds slots by their labels.</summary>
/// <remarks>
/// A label set is kept as the varint numbers of its <c>name=value</c> pairs, so that each text is stored once and each pair's posting list is
/// one step away; there is no managed object per series, pair or text. Nothing is ever removed: a table without the idle series is a new table
/// that the others were restored into.
/// <para>
/// Thread safety: one writer at a time (the shard lock guards <see cref="GetOrAdd"/>, <see cref="Restore"/>, <see cref="CompleteRestore"/> and
/// <see cref="NextSlot"/>); the other members may be called from any thread, without a lock, and see every series whose slot was published to
/// them and perhaps newer ones. A series' labels are readable before its slot appears in any posting list.
/// </para>
/// </remarks>
internal sealed class SeriesTable : ILabelIndex
{
    private readonly SeriesSymbols _symbols;
    private readonly LabelPairTable _pairs;
    private readonly PostingLists _postings = new();
    private readonly SeriesLabels _labels;
    private readonly HashIndex _identities;
    private readonly LabelSetEncoder _encoder; // writer only
    private int _count;
    private uint _seriesLimit; // published when everything about the series below it is
    private uint _greatestSlot; // writer only
    private volatile bool _isOutOfOrder; // some posting list may not ascend; readers then sort what they copy

    /// <summary>Creates an empty table.</summary>
    public SeriesTable()
    {
        _symbols = new SeriesSymbols();
        _pairs = new LabelPairTable();
        _labels = new SeriesLabels(_symbols, _pairs);
        _identities = new HashIndex();
        _encoder = new LabelSetEncoder(_symbols, _pairs);
    }

    /// <summary>Creates a table with some series of another, which may be added to meanwhile, under the slots they have there.</summary>
    /// <param name="from">The other table.</param>
    /// <param name="slots">Series of it, below its <see cref="SeriesLimit"/>, ascending.</param>
    /// <remarks>Texts and pairs are copied once each, in the order they are stored, and nothing is hashed: much quicker than adding the series.</remarks>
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
        foreach (uint slot in slots)
        {
            Add(slot, _encoder.Encode(from.PairsOf(slot), pairs));
        }

        _identities = from._identities.Select(slot => Contains(slot) ? slot : uint.MaxValue);
        Publish(slots.Length);
    }

    /// <summary>How many series there are.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <inheritdoc/>
    public int SeriesCount => Count;

    /// <inheritdoc/>
    public uint SeriesLimit => Volatile.Read(ref _seriesLimit);

    /// <summary>The slot the next new series gets. May be raised, never lowered: numbers are not reused in a data folder.</summary>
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

    /// <summary>The slot of a label set, added with a new slot when it is not there.</summary>
    /// <exception cref="ArgumentException">The bytes are not canonical: replay would refuse them.</exception>
    /// <exception cref="LimitExceededException">All slot numbers are used up.</exception>
    public uint GetOrAdd(ReadOnlySpan<byte> canonicalLabels)
    {
        uint hash = HashOf(canonicalLabels);
        if (TryFind(canonicalLabels, hash, out uint slot))
        {
            return slot;
        }

        if (!CanonicalLabels.IsCanonical(canonicalLabels))
        {
            throw new ArgumentException("The labels are not canonical: valid UTF-8, sorted by name, each name once, none empty.", nameof(canonicalLabels));
        }

        slot = NextSlot;
        if (slot == uint.MaxValue)
        {
            throw new LimitExceededException("A shard of this data folder needs one more series", uint.MaxValue, "none: restore into a new folder");
        }

        Add(slot, hash, canonicalLabels);
        return slot;
    }

    /// <summary>Says whether there is a series with this slot.</summary>
    public bool Contains(uint slot) => _labels.Contains(slot);

    /// <summary>Finds the slot of a label set.</summary>
    public bool TryFind(ReadOnlySpan<byte> canonicalLabels, out uint slot) => TryFind(canonicalLabels, HashOf(canonicalLabels), out slot);

    /// <summary>
    /// Adds a series under the slot it had before, in any order of slots and with gaps between them; raises <see cref="NextSlot"/> beyond it.
    /// <see cref="CompleteRestore"/> ends a run of these.
    /// </summary>
    /// <returns>
    /// The slot to use for the series: not <paramref name="slot"/> but an earlier one when the label set is already there (it left memory and came
    /// back under a new number, and both lives are being replayed).
    /// </returns>
    /// <exception cref="ArgumentException">The slot belongs to another label set, or is not a possible slot.</exception>
    public uint Restore(uint slot, ReadOnlySpan<byte> canonicalLabels)
    {
        uint hash = HashOf(canonicalLabels);
        if (TryFind(canonicalLabels, hash, out uint known))
        {
            NextSlot = Math.Max(NextSlot, slot == uint.MaxValue ? slot : slot + 1);
            return known;
        }

        if (slot == uint.MaxValue || _labels.Contains(slot))
        {
            throw new ArgumentException($"Slot {slot} already belongs to another series or is out of range.", nameof(slot));
        }

        Add(slot, hash, canonicalLabels);
        return slot;
    }

    /// <summary>Puts posting lists that <see cref="Restore"/> left out of order in order. Call it before the table is shown to readers.</summary>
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
    public void CopyPostings(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, PostingBuffer postings)
    {
        if (_symbols.TryFind(name, out uint nameSymbol)
            && _symbols.TryFind(value, out uint valueSymbol)
            && _pairs.TryFind(nameSymbol, valueSymbol, out uint pair))
        {
            CopyPostings(pair, postings);
        }
    }

    /// <inheritdoc/>
    public void VisitValues<TVisitor>(ReadOnlySpan<byte> name, ref TVisitor visitor)
        where TVisitor : ILabelValueVisitor, allows ref struct
    {
        if (!_symbols.TryFind(name, out uint nameSymbol))
        {
            return;
        }

        for (uint next = _pairs.NewestOfName(nameSymbol); next != 0; next = _pairs[next - 1].OlderOfName)
        {
            if (visitor.Wants(_symbols[_pairs[next - 1].Value]))
            {
                CopyPostings(next - 1, visitor.Postings);
            }
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<byte[]> Names()
    {
        var names = new List<byte[]>();
        uint count = _pairs.Count;
        for (uint pair = 0; pair < count; pair++)
        {
            // The first pair of each name.
            if (_pairs[pair].OlderOfName == 0)
            {
                names.Add(_symbols[_pairs[pair].Name].ToArray());
            }
        }

        return names;
    }

    /// <summary>How many series a tenant has.</summary>
    public int CountOf(TenantLabels tenant)
    {
        if (!tenant.IsDefault)
        {
            return CountPostings(TenantLabels.MarkUtf8, tenant.Owner.ValueUtf8.Span);
        }

        int count = Count;
        uint next = _symbols.TryFind(TenantLabels.MarkUtf8, out uint owner) ? _pairs.NewestOfName(owner) : 0;
        for (; next != 0; next = _pairs[next - 1].OlderOfName)
        {
            count -= SeriesOf(next - 1);
        }

        return Math.Max(0, count); // others may have got some meanwhile
    }

    /// <summary>How many distinct <c>name=value</c> pairs there are; they are numbered from 0.</summary>
    public uint PairCount => _pairs.Count;

    /// <summary>The label's name in a pair.</summary>
    public ReadOnlySpan<byte> NameOf(uint pair) => _symbols[_pairs[pair].Name];

    /// <summary>The label's value in a pair.</summary>
    public ReadOnlySpan<byte> ValueOf(uint pair) => _symbols[_pairs[pair].Value];

    /// <summary>How many series have a pair.</summary>
    public int SeriesOf(uint pair) => Volatile.Read(ref _pairs[pair].Postings.Count);

    /// <inheritdoc/>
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
    /// <exception cref="ArgumentException">There is no such series.</exception>
    public void CopyLabels(uint series, byte[][] names, IBufferWriter<byte> canonicalLabels) => _labels.Copy(series, names, canonicalLabels);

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

    private void Add(uint slot, uint hash, ReadOnlySpan<byte> canonicalLabels)
    {
        Add(slot, _encoder.Encode(canonicalLabels));
        _identities.Add(hash, slot);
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
        HashIndex.Candidates candidates = _identities.Find(hash);
        while (candidates.TryNext(out slot))
        {
            if (_labels.Are(slot, canonicalLabels))
            {
                return true;
            }
        }

        return false;
    }

    private void CopyPostings(uint pair, PostingBuffer postings)
    {
        Span<uint> copy = _postings.CopyTo(ref _pairs[pair].Postings, postings);
        if (_isOutOfOrder)
        {
            copy.Sort();
        }
    }

    private static uint HashOf(ReadOnlySpan<byte> canonicalLabels) => (uint)XxHash3.HashToUInt64(canonicalLabels);
}
