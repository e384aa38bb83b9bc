using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>
/// The OTLP series cache. Its keys mirror the request's nesting: a node for the bytes of a resource, a child node for each metric, and under that the series
/// for each point's attributes.
/// </summary>
/// <remarks>
/// Node numbers are never reused: an evicted node gets a new number when it is added again, which makes its old descendants unreachable. Keys are stored in
/// request order, so a similar request reads them sequentially without hashing.
/// </remarks>
/// <param name="shared">The entries of all tenants.</param>
internal sealed class SeriesTree(CacheGenerations<KeyTable> shared) : TwoGenerationCache<KeyTable>(shared)
{
    /// <summary>The spacing of node numbers. The numbers in between identify variants of the same bytes.</summary>
    public const ulong Siblings = 16;

    /// <summary>Finds or creates the node for some bytes under a parent.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="parent">The parent node; 0 for none.</param>
    /// <param name="cursor">The predicted key, if any; updated to predict the next one.</param>
    /// <param name="isNew">True if the node was not cached.</param>
    public ulong Node(ReadOnlySpan<byte> bytes, ulong parent, scoped ref SeriesHandleCursor cursor, out bool isNew)
    {
        isNew = !TryFind(bytes, parent, isSeries: false, ref cursor, out ReadOnlySpan<byte> known);
        if (!isNew)
        {
            return MemoryMarshal.Read<ulong>(known);
        }

        ulong node = Shared.NextNumber() * Siblings;
        return MemoryMarshal.Read<ulong>(Store(bytes, parent, MemoryMarshal.AsBytes(new ReadOnlySpan<ulong>(in node))));
    }

    /// <summary>The attributes of the predicted next point under a node; empty if there is no prediction.</summary>
    public static ReadOnlySpan<byte> ExpectedAttributes(ulong parent, in SeriesHandleCursor cursor) =>
        cursor.Table is { } table ? table.HeadOfNext(cursor.Position, parent) : [];

    /// <summary>Finds the series of a point.</summary>
    /// <param name="attributes">The fields of its attributes.</param>
    /// <param name="parent">The node of its metric.</param>
    /// <param name="cursor">The predicted key, if any; updated to predict the next one.</param>
    /// <param name="series">The series in insertion order; empty for a cached negative result.</param>
    /// <param name="stream">The point's stream, without its scope, which is not part of the key.</param>
    public bool TryFindSeries(
        ReadOnlySpan<byte> attributes, ulong parent, scoped ref SeriesHandleCursor cursor, out ReadOnlySpan<SeriesHandle> series, out StreamId stream)
    {
        bool isFound = TryFind(attributes, parent, isSeries: true, ref cursor, out ReadOnlySpan<byte> payload);
        series = isFound ? SeriesOf(payload) : default;
        stream = isFound ? new StreamId(MemoryMarshal.Read<uint>(payload), MemoryMarshal.Read<uint>(payload[sizeof(uint)..]), Scope: 0) : default;
        return isFound;
    }

    /// <summary>Caches the series of a point that <see cref="TryFindSeries"/> missed.</summary>
    public void AddSeries(ReadOnlySpan<byte> attributes, ulong parent, ReadOnlySpan<SeriesHandle> series, StreamId stream)
    {
        byte[] payload = [.. MemoryMarshal.AsBytes<uint>([stream.Resource, stream.Point]), .. MemoryMarshal.AsBytes(series)];
        Store(attributes, parent, payload);
    }

    private static ReadOnlySpan<SeriesHandle> SeriesOf(ReadOnlySpan<byte> payload) => MemoryMarshal.Cast<byte, SeriesHandle>(payload[(2 * sizeof(uint))..]);

    private bool IsCurrent(KeyTable young, ReadOnlySpan<byte> payload, bool isSeries) => !isSeries || AreCurrent(young, SeriesOf(payload));

    private bool TryFind(ReadOnlySpan<byte> bytes, ulong parent, bool isSeries, scoped ref SeriesHandleCursor cursor, out ReadOnlySpan<byte> payload)
    {
        ReadOnlySpan<byte> tail = MemoryMarshal.AsBytes(new ReadOnlySpan<ulong>(in parent));
        KeyTable young = Young;
        if (cursor.Table == young && young.TryMatchWhole(ref cursor.Position, bytes, parent, out payload) && IsCurrent(young, payload, isSeries))
        {
            return true;
        }

        ulong hash = Hash(bytes, parent);
        if (young.TryFind(hash, bytes, tail, out payload, out uint position) && IsCurrent(young, payload, isSeries))
        {
            cursor.MoveTo(young, position);
            return true;
        }

        cursor = default;
        if (!Old.TryFind(hash, bytes, tail, out payload, out _) || (isSeries && !Shared.AreKnown(SeriesOf(payload))))
        {
            payload = default;
            return false;
        }

        payload = Store(bytes, parent, payload);
        return true;
    }

    // Returns the stored payload, which a concurrent request may have added first.
    private ReadOnlySpan<byte> Store(ReadOnlySpan<byte> bytes, ulong parent, ReadOnlySpan<byte> payload)
    {
        ulong hash = Hash(bytes, parent);
        ReadOnlySpan<byte> tail = MemoryMarshal.AsBytes(new ReadOnlySpan<ulong>(in parent));
        lock (Shared.Gate)
        {
            if (Admit() is not { } young)
            {
                return payload;
            }

            if (young.TryFind(hash, bytes, tail, out ReadOnlySpan<byte> stored, out _))
            {
                return stored;
            }

            if (KeyTable.Fits(bytes.Length + tail.Length, payload.Length))
            {
                young.Add(hash, bytes, tail, payload);
            }

            return payload;
        }
    }

    private static ulong Hash(ReadOnlySpan<byte> bytes, ulong parent) => XxHash3.HashToUInt64(bytes, (long)parent);
}
