using System.Buffers;
using System.Runtime.CompilerServices;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Labels;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Head.Series;

/// <summary>The label set of each series: the numbers of its <c>name=value</c> pairs, in the order of their names.</summary>
/// <remarks>Single writer, lock-free readers: the labels of a published slot are always readable.</remarks>
/// <param name="symbols">The label names and values.</param>
/// <param name="pairs">The label pairs.</param>
internal sealed class SeriesLabels(SeriesSymbols symbols, LabelPairTable pairs)
{
    private const int MaxPairsPrefetched = 512;
    private const int SizeHintBytes = 256; // fits the labels of most series, so that GetSpan is called once

    private readonly ByteArena _sets = new();
    private readonly PagedArray<ulong> _addresses = new(); // by slot: the address in _sets; 0 = no such series

    public bool Contains(uint slot) => AddressOf(slot) != 0;

    /// <summary>Stores the labels of a series. Writer only.</summary>
    /// <param name="slot">The series' slot, which has none yet.</param>
    /// <param name="set">The numbers of its pairs as varints, in the order of their names.</param>
    public void Add(uint slot, ReadOnlySpan<byte> set) => Volatile.Write(ref _addresses.Add(slot), _sets.Add(set));

    /// <summary>Adds the slots of all series, ascending.</summary>
    public void CopySlots(PostingBuffer slots)
    {
        long limit = _addresses.Limit;
        for (long first = 0; first < limit; first += PagedArray<ulong>.PageLength)
        {
            ReadOnlySpan<ulong> page = _addresses.PageOf((uint)first);
            for (int i = 0; i < page.Length; i++)
            {
                if (Volatile.Read(in page[i]) != 0)
                {
                    slots.Add((uint)(first + i));
                }
            }
        }
    }

    /// <summary>Writes the canonical labels of a series (<see cref="CanonicalLabels"/>).</summary>
    /// <exception cref="ArgumentException">There is no such series.</exception>
    public void Copy(uint series, IBufferWriter<byte> canonicalLabels)
    {
        ReadOnlySpan<byte> set = PairsOf(series);
        Span<byte> free = canonicalLabels.GetSpan(SizeHintBytes);
        int written = 0;
        for (int position = 0; position < set.Length;)
        {
            ref readonly LabelPairTable.Pair pair = ref NextPair(set, ref position);
            ReadOnlySpan<byte> name = symbols[pair.Name];
            ReadOnlySpan<byte> value = symbols[pair.Value];
            int length = name.Length + value.Length + 2;
            if (free.Length - written < length)
            {
                canonicalLabels.Advance(written);
                free = canonicalLabels.GetSpan(length + SizeHintBytes);
                written = 0;
            }

            WriteText(name, free[written..]);
            WriteText(value, free[(written + name.Length + 1)..]);
            written += length;
        }

        canonicalLabels.Advance(written);
    }

    /// <summary>
    /// Prefetches the labels of the given series. Each level of indirection is prefetched for all series before the next, so that the cache misses overlap.
    /// </summary>
    /// <exception cref="ArgumentException">There is no such series.</exception>
    public void Prefetch(ReadOnlySpan<uint> series)
    {
        PrefetchPairs(series);
        Span<uint> numbers = stackalloc uint[MaxPairsPrefetched];
        int count = 0;
        foreach (uint slot in series)
        {
            ReadOnlySpan<byte> set = PairsOf(slot);
            for (int position = 0; position < set.Length && count < numbers.Length; count++)
            {
                Varint.TryReadUInt32(set, ref position, out numbers[count]);
                pairs.Prefetch(numbers[count]);
            }
        }

        numbers = numbers[..count];
        foreach (ref uint number in numbers)
        {
            number = pairs[number].Value; // names are few and already cached
        }

        symbols.Prefetch(numbers);
    }

    /// <summary>Prefetches only the result of <see cref="PairsOf"/>. That suffices for the series of a selector, which share most of their pairs.</summary>
    /// <exception cref="ArgumentException">There is no such series.</exception>
    public void PrefetchPairs(ReadOnlySpan<uint> series)
    {
        foreach (uint slot in series)
        {
            _addresses.Prefetch(slot);
        }

        foreach (uint slot in series)
        {
            _sets.Prefetch(ExistingAddressOf(slot));
        }
    }

    /// <summary>The pairs of a series in the order of its canonical labels, as varints; valid for as long as the table.</summary>
    /// <exception cref="ArgumentException">There is no such series.</exception>
    public ReadOnlySpan<byte> PairsOf(uint series) => _sets[ExistingAddressOf(series)];

    /// <summary>Returns true if an existing series has exactly these labels.</summary>
    public bool Matches(uint slot, ReadOnlySpan<byte> canonicalLabels)
    {
        ReadOnlySpan<byte> set = _sets[_addresses[slot]];
        for (int position = 0; position < set.Length;)
        {
            ref readonly LabelPairTable.Pair pair = ref NextPair(set, ref position);
            if (!TrySkipText(symbols[pair.Name], ref canonicalLabels) || !TrySkipText(symbols[pair.Value], ref canonicalLabels))
            {
                return false;
            }
        }

        return canonicalLabels.IsEmpty;
    }

    /// <summary>Returns the pair at a position in a set and advances the position.</summary>
    public ref LabelPairTable.Pair NextPair(ReadOnlySpan<byte> set, ref int position)
    {
        Varint.TryReadUInt32(set, ref position, out uint pair);
        return ref pairs[pair];
    }

    private ulong AddressOf(uint slot)
    {
        ref ulong address = ref _addresses.Find(slot);
        return Unsafe.IsNullRef(ref address) ? 0 : Volatile.Read(ref address);
    }

    private ulong ExistingAddressOf(uint series)
    {
        ulong address = AddressOf(series);
        return address != 0 ? address : throw new ArgumentException($"No series has slot {series}.", nameof(series));
    }

    private static bool TrySkipText(ReadOnlySpan<byte> text, ref ReadOnlySpan<byte> canonicalLabels)
    {
        if (canonicalLabels.Length <= text.Length || canonicalLabels[text.Length] != CanonicalLabels.Terminator || !canonicalLabels.StartsWith(text))
        {
            return false;
        }

        canonicalLabels = canonicalLabels[(text.Length + 1)..];
        return true;
    }

    private static void WriteText(ReadOnlySpan<byte> text, Span<byte> free)
    {
        text.CopyTo(free);
        free[text.Length] = CanonicalLabels.Terminator;
    }
}
