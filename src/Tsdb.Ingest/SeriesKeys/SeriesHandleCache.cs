using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.SeriesKeys;

/// <summary>Maps the raw bytes that identify a series in a message to its handle, by their digest. A cached series needs one hash and no label set.</summary>
/// <param name="shared">The entries of all tenants.</param>
internal sealed class SeriesHandleCache(CacheGenerations<KeyTable> shared) : TwoGenerationCache<KeyTable>(shared)
{
    /// <summary>The scope of the keys that follow: see <see cref="KeyDigest.ScopeOf"/>.</summary>
    public UInt128 Scope { get; set; }

    /// <summary>The HA replica that the last key found was added with; 0 for none.</summary>
    public ulong Replica { get; private set; }

    /// <summary>Matches the start of a text against the key that the cursor predicts, with sequential memory access.</summary>
    /// <param name="text">Text that may start with a key.</param>
    /// <param name="stop">The byte that must follow the key.</param>
    /// <param name="cursor">The prediction, if any; advanced on a match.</param>
    /// <param name="keyLength">The key's length.</param>
    /// <param name="handle">Its series.</param>
    public bool TryFindNext(ReadOnlySpan<byte> text, byte stop, scoped ref SeriesHandleCursor cursor, out int keyLength, out SeriesHandle handle)
    {
        KeyTable young = Young;
        if (cursor.Table == young && young.TryMatch(ref cursor.Position, text, Scope, stop, out keyLength, out ReadOnlySpan<byte> payload))
        {
            handle = Read(payload);
            return AreCurrent(young, new ReadOnlySpan<SeriesHandle>(in handle));
        }

        keyLength = 0;
        handle = default;
        return false;
    }

    /// <summary>Finds a key.</summary>
    /// <param name="key">The key; need not be valid, as only valid ones are stored.</param>
    /// <param name="cursor">Receives where the next key is expected.</param>
    /// <param name="handle">Its series.</param>
    public bool TryFind(ReadOnlySpan<byte> key, scoped ref SeriesHandleCursor cursor, out SeriesHandle handle)
    {
        var digest = KeyDigest.Of(key, Scope);
        KeyTable young = Young;
        if (young.TryFind(digest, out ReadOnlySpan<byte> payload, out uint position) && AreCurrent(young, [handle = Read(payload)]))
        {
            cursor.MoveTo(young, position);
            return true;
        }

        cursor = default;
        if (Old.TryFind(digest, out payload, out _))
        {
            handle = Read(payload);
            if (Shared.AreKnown([handle]))
            {
                Store(digest, handle, Replica);
                return true;
            }
        }

        handle = default;
        return false;
    }

    /// <summary>Adds a key that <see cref="TryFind"/> missed, unless the cache is full, or replaces <see cref="NoSeries.Unresolved"/>.</summary>
    public void Add(ReadOnlySpan<byte> key, SeriesHandle handle, ulong replica = 0) => Store(KeyDigest.Of(key, Scope), handle, replica);

    // A payload is aligned, so its handle can be replaced while others read it.
    private static ref ulong HandleIn(ReadOnlySpan<byte> payload) => ref Unsafe.AsRef(in MemoryMarshal.AsRef<ulong>(payload));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private SeriesHandle Read(ReadOnlySpan<byte> payload)
    {
        Replica = payload.Length > sizeof(ulong) ? MemoryMarshal.Read<ulong>(payload[sizeof(ulong)..]) : 0;
        return Unsafe.BitCast<ulong, SeriesHandle>(Volatile.Read(ref HandleIn(payload)));
    }

    private void Store(KeyDigest key, SeriesHandle handle, ulong replica)
    {
        ReadOnlySpan<ulong> entry = [Unsafe.BitCast<SeriesHandle, ulong>(handle), replica];
        lock (Shared.Gate)
        {
            if (replica != 0 && handle != NoSeries.Unresolved && Young.TryFind(key, out ReadOnlySpan<byte> payload, out _))
            {
                Volatile.Write(ref HandleIn(payload), entry[0]);
            }
            else if (Admit() is { } young && !young.TryFind(key, out _, out _))
            {
                young.Add(key, MemoryMarshal.AsBytes(replica == 0 ? entry[..1] : entry));
            }
        }
    }
}
