using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Collections;

namespace Tsdb.Ingest.SeriesKeys;

/// <summary>
/// An insert-only hash table from bytes to bytes, read without locks. Keys are compared byte for byte; the hash only finds candidates.
/// </summary>
/// <remarks>
/// <para>A <see cref="HashIndex"/> maps the key's hash to the position of its record. Records are stored in pages, 8-byte aligned:
/// <c>[lengths u32][next position u32][payload, padded to 8][key]</c>. A million entries take a few thousand objects, and an insert copies at most
/// a few KB.</para>
/// <para>Each record links to the record predicted to be looked up next, initially the one added after it.</para>
/// <para>Supports concurrent readers; the caller serializes writers. A record is fully written before the index or another record references it,
/// so readers never see a partial entry.</para>
/// </remarks>
internal sealed class KeyTable : ICacheGeneration
{
    private const int HeaderBytes = 8;
    private const int UnitBytes = 8;
    private const int PageUnitBits = 15;
    private const int PageBytes = UnitBytes << PageUnitBits;
    private const int FirstPageBytes = 512; // each tenant has some tables
    private const int PrefetchBytes = 2 << 10;
    private const int RecordBytesPrefetched = 3 * CpuCache.LineBytes; // a record with a few series, and the start of the one that it predicts
    private const int KeyLengthBits = 18; // of a record's lengths; the others count the payload's units

    /// <summary>The maximum number of keys probed per hash. Only crafted keys exceed it, and they are not cached.</summary>
    private const int MaxCandidates = 16;

    private readonly HashIndex _positions = new(); // position: page in the upper bits, offset in 8-byte units in the lower
    private volatile byte[][] _pages = [new byte[FirstPageBytes]];
    private int _pageUsed = UnitBytes; // position 0 is a sentinel before the first record
    private uint _lastPosition;           // the newest record
    private long _pageBytes = FirstPageBytes;

    /// <summary>Memory held, in bytes.</summary>
    public long SizeBytes => _positions.SizeBytes + _pageBytes;

    /// <summary>Finds the payload stored under the key <paramref name="head"/> followed by <paramref name="tail"/>.</summary>
    /// <param name="hash">The key's hash.</param>
    /// <param name="head">The first part of the key.</param>
    /// <param name="tail">The rest of the key.</param>
    /// <param name="payload">The payload, borrowed, with zeros up to the next eight bytes.</param>
    /// <param name="position">The record's position, for <see cref="TryMatch"/>.</param>
    public bool TryFind(ulong hash, scoped ReadOnlySpan<byte> head, scoped ReadOnlySpan<byte> tail, out ReadOnlySpan<byte> payload, out uint position)
    {
        HashIndex.Candidates candidates = _positions.Find(Folded(hash));
        for (int candidate = 0; candidate < MaxCandidates && candidates.TryNext(out position); candidate++)
        {
            ReadOnlySpan<byte> key = KeyAt(position, out payload);
            if (key.Length == head.Length + tail.Length && key.StartsWith(head) && key.EndsWith(tail))
            {
                return true;
            }
        }

        payload = default;
        position = 0;
        return false;
    }

    /// <summary>Finds the payload stored under a digest, and the record's position.</summary>
    public bool TryFind(KeyDigest key, out ReadOnlySpan<byte> payload, out uint position) => TryFind(key.Low, key.Bytes, [], out payload, out position);

    /// <summary>Prefetches the index entries of some digests and then their records, so that the cache misses of their lookups overlap.</summary>
    public void Prefetch(ReadOnlySpan<KeyDigest> keys)
    {
        foreach (KeyDigest key in keys)
        {
            _positions.Prefetch(Folded(key.Low));
        }

        foreach (KeyDigest key in keys)
        {
            if (_positions.Find(Folded(key.Low)).TryNext(out uint position))
            {
                PrefetchRecord(position);
            }
        }
    }

    /// <summary>
    /// In a table of digests, returns true if <paramref name="text"/> starts with the predicted next key followed by <paramref name="stop"/>. Lookups in
    /// insertion order thus need not parse the key, and read memory sequentially.
    /// </summary>
    /// <param name="position">The previous entry's position; on success, the matched entry's.</param>
    /// <param name="text">Text that may start with the key.</param>
    /// <param name="scope">The key's scope.</param>
    /// <param name="stop">What must follow the key.</param>
    /// <param name="keyLength">The key's length.</param>
    /// <param name="payload">The payload, borrowed.</param>
    public bool TryMatch(scoped ref uint position, ReadOnlySpan<byte> text, UInt128 scope, byte stop, out int keyLength, out ReadOnlySpan<byte> payload)
    {
        keyLength = 0;
        payload = default;
        uint next = Volatile.Read(ref NextOf(position));
        if (next == 0)
        {
            return false;
        }

        ReadOnlySpan<byte> digest = KeyAt(next, out payload);
        CpuCache.Prefetch(in digest[0], PrefetchBytes); // as in TryMatchWhole
        KeyDigest expected = MemoryMarshal.Read<KeyDigest>(digest);
        keyLength = expected.KeyLength;
        if (keyLength >= text.Length || text[keyLength] != stop || KeyDigest.Of(text[..keyLength], scope) != expected)
        {
            return false;
        }

        position = next;
        return true;
    }

    /// <summary>Returns true if the predicted next key is <paramref name="head"/> followed by <paramref name="tail"/>.</summary>
    /// <param name="position">The previous entry's position; on success, the matched entry's.</param>
    /// <param name="head">The first part of the key.</param>
    /// <param name="tail">The rest of the key.</param>
    /// <param name="payload">The payload, borrowed.</param>
    public bool TryMatchWhole(scoped ref uint position, scoped ReadOnlySpan<byte> head, ulong tail, out ReadOnlySpan<byte> payload)
    {
        payload = default;
        uint next = Volatile.Read(ref NextOf(position));
        if (next == 0)
        {
            return false;
        }

        // Records are usually read in storage order, and the request body has evicted them from the CPU cache since their last use.
        ReadOnlySpan<byte> key = KeyAt(next, out payload);
        for (int offset = 0; offset < Math.Min(key.Length, PrefetchBytes); offset += CpuCache.LineBytes)
        {
            CpuCache.Prefetch(in key[0], PrefetchBytes + offset);
        }

        if (!EndsWith(key, tail) || !key[..^sizeof(ulong)].SequenceEqual(head))
        {
            return false;
        }

        position = next;
        return true;
    }

    /// <summary>Returns the head of the predicted next key if it has the given tail; otherwise empty.</summary>
    /// <param name="position">The previous entry's position.</param>
    /// <param name="tail">The key's end.</param>
    public ReadOnlySpan<byte> HeadOfNext(uint position, ulong tail)
    {
        uint next = Volatile.Read(ref NextOf(position));
        ReadOnlySpan<byte> key = next == 0 ? [] : KeyAt(next, out _);
        return EndsWith(key, tail) ? key[..^sizeof(ulong)] : [];
    }

    /// <summary>Updates the prediction when the lookup order differs from the insertion order. Readers may call this; the last update wins.</summary>
    public void Expect(uint position, uint after) => Volatile.Write(ref NextOf(after), position);

    /// <summary>Stores a payload under a new key. Does nothing if too many keys share the hash.</summary>
    public void Add(ulong hash, ReadOnlySpan<byte> head, ReadOnlySpan<byte> tail, ReadOnlySpan<byte> payload)
    {
        if (CanAdd(hash))
        {
            _positions.Add(Folded(hash), Store(head, tail, payload));
        }
    }

    /// <summary>Stores a payload under a new digest.</summary>
    public void Add(KeyDigest key, ReadOnlySpan<byte> payload) => Add(key.Low, key.Bytes, [], payload);

    /// <summary>True when a record of this size can be stored.</summary>
    public static bool Fits(int keyLength, int payloadLength) => HeaderBytes + Padded(payloadLength) + (long)keyLength <= PageBytes / 2;

    private static bool EndsWith(ReadOnlySpan<byte> key, ulong tail) =>
        key.Length >= sizeof(ulong) && MemoryMarshal.Read<ulong>(key[^sizeof(ulong)..]) == tail;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> KeyAt(uint position, out ReadOnlySpan<byte> payload)
    {
        byte[] page = _pages[position >> PageUnitBits];
        int offset = OffsetOf(position);
        uint lengths = MemoryMarshal.Read<uint>(page.AsSpan(offset));
        int payloadLength = (int)(lengths >> KeyLengthBits) * UnitBytes;
        payload = page.AsSpan(offset + HeaderBytes, payloadLength);
        return page.AsSpan(offset + HeaderBytes + payloadLength, (int)(lengths & ((1 << KeyLengthBits) - 1)));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ref uint NextOf(uint position) => ref MemoryMarshal.AsRef<uint>(_pages[position >> PageUnitBits].AsSpan(OffsetOf(position) + sizeof(uint)));

    private void PrefetchRecord(uint position)
    {
        for (int offset = 0; offset < RecordBytesPrefetched; offset += CpuCache.LineBytes)
        {
            CpuCache.Prefetch(in _pages[position >> PageUnitBits][OffsetOf(position)], offset);
        }
    }

    private static int OffsetOf(uint position) => (int)(position & ((1 << PageUnitBits) - 1)) * UnitBytes;

    private uint Store(ReadOnlySpan<byte> head, ReadOnlySpan<byte> tail, ReadOnlySpan<byte> payload)
    {
        int payloadBytes = Padded(payload.Length);
        int size = Padded(HeaderBytes + payloadBytes + head.Length + tail.Length);
        Debug.Assert(size <= PageBytes, "the caller must check Fits first");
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
        uint position = ((uint)(pages.Length - 1) << PageUnitBits) | (uint)(offset / UnitBytes);
        Expect(position, after: _lastPosition);
        _lastPosition = position;
        return position;
    }

    private void AddPage(int neededBytes)
    {
        int grown = Math.Min(PageBytes, Padded(_pages[^1].Length * 3 / 2));
        byte[] page = new byte[Math.Max(grown, neededBytes)];
        _pages = [.. _pages, page];
        _pageUsed = 0;
        _pageBytes += page.Length;
    }

    private bool CanAdd(ulong hash)
    {
        HashIndex.Candidates candidates = _positions.Find(Folded(hash));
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
