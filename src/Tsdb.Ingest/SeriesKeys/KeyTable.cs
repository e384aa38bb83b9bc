using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Collections;

namespace Tsdb.Ingest.SeriesKeys;

/// <summary>
/// An insert-only hash table from bytes to bytes, read without locks. Keys are compared byte for byte; the hash only finds candidates.
/// </summary>
/// <remarks>
/// <para>A <see cref="HashIndex"/> leads from the key's hash to the place of its record. Records lie in pages, 8-byte aligned:
/// <c>[lengths u32][place of the next u32][payload, padded to 8][key]</c>; a million entries are a few thousand objects, and no addition copies more than a
/// few kilobytes.</para>
/// <para>Each record leads to the one that is expected to be looked up after it: at first the one added after it.</para>
/// <para>Threads: any number of readers; writers are serialised by the caller. A record is complete before the index or another record knows its place, so a
/// reader sees an entry whole or not at all.</para>
/// </remarks>
internal sealed class KeyTable : ICacheGeneration
{
    private const int HeaderBytes = 8;
    private const int UnitBytes = 8;
    private const int PageUnitBits = 15;
    private const int PageBytes = UnitBytes << PageUnitBits;
    private const int FirstPageBytes = 512; // each tenant has some tables
    private const int PrefetchBytes = 2 << 10;
    private const int KeyLengthBits = 18; // of a record's lengths; the others count the payload's units

    /// <summary>Keys of one hash that are looked at. Only crafted keys have more; those are left uncached rather than searched for.</summary>
    private const int MaxCandidates = 16;

    private readonly HashIndex _places = new(); // place: page in the upper bits, offset in 8-byte units in the lower
    private volatile byte[][] _pages = [new byte[FirstPageBytes]];
    private int _pageUsed = UnitBytes; // place 0 stands before the first record
    private uint _lastPlace;           // the newest record
    private long _pageBytes = FirstPageBytes;

    /// <summary>Memory held, in bytes.</summary>
    public long SizeBytes => _places.SizeBytes + _pageBytes;

    /// <summary>Finds the payload stored under the key <paramref name="head"/> followed by <paramref name="tail"/>.</summary>
    /// <param name="hash">The key's hash.</param>
    /// <param name="head">The key's beginning.</param>
    /// <param name="tail">Its end.</param>
    /// <param name="payload">The payload, borrowed, with zeros up to the next eight bytes.</param>
    /// <param name="place">Where the record lies, for <see cref="TryMatch"/>.</param>
    public bool TryFind(ulong hash, scoped ReadOnlySpan<byte> head, scoped ReadOnlySpan<byte> tail, out ReadOnlySpan<byte> payload, out uint place)
    {
        HashIndex.Candidates candidates = _places.Find(Folded(hash));
        for (int candidate = 0; candidate < MaxCandidates && candidates.TryNext(out place); candidate++)
        {
            ReadOnlySpan<byte> key = KeyAt(place, out payload);
            if (key.Length == head.Length + tail.Length && key.StartsWith(head) && key.EndsWith(tail))
            {
                return true;
            }
        }

        payload = default;
        place = 0;
        return false;
    }

    /// <summary>
    /// Says whether <paramref name="text"/> begins with the key that is expected next, then <paramref name="stop"/>. Entries that are looked up in the order
    /// they were added in are found so without hashing, and their memory is read from front to back.
    /// </summary>
    /// <param name="place">Where the entry before it lies. On success its own place.</param>
    /// <param name="text">Begins with the key's head, perhaps.</param>
    /// <param name="tail">The key's end, not in the text.</param>
    /// <param name="stop">What must follow the head.</param>
    /// <param name="headLength">The head's length.</param>
    /// <param name="payload">The payload, borrowed.</param>
    public bool TryMatch(
        scoped ref uint place, ReadOnlySpan<byte> text, ReadOnlySpan<byte> tail, byte stop, out int headLength, out ReadOnlySpan<byte> payload)
    {
        headLength = 0;
        payload = default;
        uint next = Volatile.Read(ref NextOf(place));
        if (next == 0)
        {
            return false;
        }

        ReadOnlySpan<byte> key = KeyAt(next, out payload);
        headLength = key.Length - tail.Length;
        if ((uint)headLength >= (uint)text.Length || text[headLength] != stop || !text.StartsWith(key[..headLength]) || !key[headLength..].SequenceEqual(tail))
        {
            return false;
        }

        place = next;
        return true;
    }

    /// <summary>Says whether the key that is expected next is <paramref name="head"/> followed by <paramref name="tail"/>.</summary>
    /// <param name="place">Where the entry before it lies. On success its own place.</param>
    /// <param name="head">The key's beginning.</param>
    /// <param name="tail">Its end.</param>
    /// <param name="payload">The payload, borrowed.</param>
    public bool TryMatchWhole(scoped ref uint place, scoped ReadOnlySpan<byte> head, ulong tail, out ReadOnlySpan<byte> payload)
    {
        payload = default;
        uint next = Volatile.Read(ref NextOf(place));
        if (next == 0)
        {
            return false;
        }

        // Records are mostly asked for in the order in which they lie, and a request's body has pushed them out of the caches since the last time.
        ReadOnlySpan<byte> key = KeyAt(next, out payload);
        Prefetch.Ahead(key, PrefetchBytes);
        if (!EndsWith(key, tail) || !key[..^sizeof(ulong)].SequenceEqual(head))
        {
            return false;
        }

        place = next;
        return true;
    }

    /// <summary>The beginning of the key that is expected next, where it ends as given; else empty.</summary>
    /// <param name="place">Where the entry before it lies.</param>
    /// <param name="tail">The key's end.</param>
    public ReadOnlySpan<byte> HeadOfNext(uint place, ulong tail)
    {
        uint next = Volatile.Read(ref NextOf(place));
        ReadOnlySpan<byte> key = next == 0 ? [] : KeyAt(next, out _);
        return EndsWith(key, tail) ? key[..^sizeof(ulong)] : [];
    }

    /// <summary>
    /// Expects one entry after another from now on, as whoever looks them up has another order than they were added in. Callable by readers: of several orders
    /// the last one counts.
    /// </summary>
    public void Expect(uint place, uint after) => Volatile.Write(ref NextOf(after), place);

    /// <summary>Stores a payload under a key that is not there yet. Does nothing when too many keys share the hash.</summary>
    public void Add(ulong hash, ReadOnlySpan<byte> head, ReadOnlySpan<byte> tail, ReadOnlySpan<byte> payload)
    {
        if (HasRoomFor(hash))
        {
            _places.Add(Folded(hash), Store(head, tail, payload));
        }
    }

    /// <summary>True when a record of this size can be stored.</summary>
    public static bool Fits(int keyLength, int payloadLength) => HeaderBytes + Padded(payloadLength) + (long)keyLength <= PageBytes / 2;

    private static bool EndsWith(ReadOnlySpan<byte> key, ulong tail) =>
        key.Length >= sizeof(ulong) && MemoryMarshal.Read<ulong>(key[^sizeof(ulong)..]) == tail;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> KeyAt(uint place, out ReadOnlySpan<byte> payload)
    {
        byte[] page = _pages[place >> PageUnitBits];
        int offset = OffsetOf(place);
        uint lengths = MemoryMarshal.Read<uint>(page.AsSpan(offset));
        int payloadLength = (int)(lengths >> KeyLengthBits) * UnitBytes;
        payload = page.AsSpan(offset + HeaderBytes, payloadLength);
        return page.AsSpan(offset + HeaderBytes + payloadLength, (int)(lengths & ((1 << KeyLengthBits) - 1)));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ref uint NextOf(uint place) => ref MemoryMarshal.AsRef<uint>(_pages[place >> PageUnitBits].AsSpan(OffsetOf(place) + sizeof(uint)));

    private static int OffsetOf(uint place) => (int)(place & ((1 << PageUnitBits) - 1)) * UnitBytes;

    private uint Store(ReadOnlySpan<byte> head, ReadOnlySpan<byte> tail, ReadOnlySpan<byte> payload)
    {
        int payloadBytes = Padded(payload.Length);
        int size = Padded(HeaderBytes + payloadBytes + head.Length + tail.Length);
        Debug.Assert(size <= PageBytes, "the caller asks Fits first");
        if (_pages[^1].Length - _pageUsed < size)
        {
            AddPage(size);
        }

        byte[][] pages = _pages;
        int offset = _pageUsed;
        Span<byte> record = pages[^1].AsSpan(offset, size);
        MemoryMarshal.Write(record, ((uint)(payloadBytes / UnitBytes) << KeyLengthBits) | (uint)(head.Length + tail.Length));
        payload.CopyTo(record[HeaderBytes..]);
        head.CopyTo(record[(HeaderBytes + payloadBytes)..]);
        tail.CopyTo(record[(HeaderBytes + payloadBytes + head.Length)..]);
        _pageUsed += size;
        uint place = ((uint)(pages.Length - 1) << PageUnitBits) | (uint)(offset / UnitBytes);
        Expect(place, after: _lastPlace);
        _lastPlace = place;
        return place;
    }

    private void AddPage(int neededBytes)
    {
        int grown = Math.Min(PageBytes, Padded(_pages[^1].Length * 3 / 2));
        byte[] page = new byte[Math.Max(grown, neededBytes)];
        _pages = [.. _pages, page];
        _pageUsed = 0;
        _pageBytes += page.Length;
    }

    private bool HasRoomFor(ulong hash)
    {
        HashIndex.Candidates candidates = _places.Find(Folded(hash));
        int count = 0;
        while (candidates.TryNext(out _))
        {
            count++;
        }

        return count < MaxCandidates;
    }

    private static int Padded(int length) => (length + UnitBytes - 1) & -UnitBytes;

    private static uint Folded(ulong hash) => (uint)hash;
}
