using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.SeriesKeys;

/// <summary>
/// Maps the raw bytes that identify a series in a message to its handle. A cached series needs one comparison and at most one hash, and builds no label set.
/// </summary>
/// <param name="shared">The entries of all tenants.</param>
internal sealed class SeriesHandleCache(CacheGenerations<KeyTable> shared) : TwoGenerationCache<KeyTable>(shared)
{
    /// <summary>Matches the start of a text against the key that the cursor predicts, without hashing and with sequential memory access.</summary>
    /// <param name="text">Text that may start with a key.</param>
    /// <param name="stop">The byte that must follow the key.</param>
    /// <param name="cursor">The prediction, if any; advanced on a match.</param>
    /// <param name="keyLength">The key's length.</param>
    /// <param name="handle">Its series.</param>
    public bool TryFindNext(ReadOnlySpan<byte> text, byte stop, scoped ref SeriesHandleCursor cursor, out int keyLength, out SeriesHandle handle)
    {
        KeyTable young = Young;
        if (cursor.Table == young && young.TryMatch(ref cursor.Position, text, [], stop, out keyLength, out ReadOnlySpan<byte> payload))
        {
            handle = MemoryMarshal.Read<SeriesHandle>(payload);
            return true;
        }

        keyLength = 0;
        handle = default;
        return false;
    }

    /// <summary>Matches a predicted key whose tail is not part of the text.</summary>
    /// <param name="text">Text that may start with the key's head.</param>
    /// <param name="tail">The key's end.</param>
    /// <param name="stop">The byte that must follow in the text.</param>
    /// <param name="cursor">The prediction, if any; advanced on a match.</param>
    /// <param name="length">How much of the text belongs to the key.</param>
    /// <param name="handle">Its series.</param>
    public bool TryFindNext(
        ReadOnlySpan<byte> text, ReadOnlySpan<byte> tail, byte stop, scoped ref SeriesHandleCursor cursor, out int length, out SeriesHandle handle)
    {
        KeyTable young = Young;
        if (cursor.Table == young && young.TryMatch(ref cursor.Position, text, tail, stop, out length, out ReadOnlySpan<byte> payload))
        {
            handle = MemoryMarshal.Read<SeriesHandle>(payload);
            return true;
        }

        length = 0;
        handle = default;
        return false;
    }

    /// <summary>Finds a key.</summary>
    /// <param name="key">The key; need not be valid, as only valid ones are stored.</param>
    /// <param name="cursor">Receives where the next key is expected.</param>
    /// <param name="handle">Its series.</param>
    public bool TryFind(ReadOnlySpan<byte> key, scoped ref SeriesHandleCursor cursor, out SeriesHandle handle)
    {
        ulong hash = XxHash3.HashToUInt64(key);
        KeyTable young = Young;
        if (young.TryFind(hash, key, [], out ReadOnlySpan<byte> payload, out uint position))
        {
            cursor.MoveTo(young, position);
            handle = MemoryMarshal.Read<SeriesHandle>(payload);
            return true;
        }

        cursor = default;
        if (Old.TryFind(hash, key, [], out payload, out _))
        {
            handle = MemoryMarshal.Read<SeriesHandle>(payload);
            if (Shared.AreKnown([handle]))
            {
                Store(hash, key, handle);
                return true;
            }
        }

        handle = default;
        return false;
    }

    /// <summary>Adds a key that <see cref="TryFind"/> missed, unless it is too long.</summary>
    public void Add(ReadOnlySpan<byte> key, SeriesHandle handle) => Store(XxHash3.HashToUInt64(key), key, handle);

    private void Store(ulong hash, ReadOnlySpan<byte> key, SeriesHandle handle)
    {
        ReadOnlySpan<byte> payload = MemoryMarshal.AsBytes(new ReadOnlySpan<SeriesHandle>(in handle));
        if (!KeyTable.Fits(key.Length, payload.Length))
        {
            return;
        }

        lock (Shared.Gate)
        {
            KeyTable young = EnsureCapacity();
            if (!young.TryFind(hash, key, [], out _, out _))
            {
                young.Add(hash, key, [], payload);
            }
        }
    }
}
