using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>
/// Knows the series of the points seen before. A request says once whose metrics it has, once what a metric is, and with each point only its attributes. So do
/// the keys: a node stands for the bytes of a resource, one below it for those of a metric, and below that are the series of each point's attributes.
/// </summary>
/// <remarks>
/// A node is a number that is never given twice: what is forgotten and learnt again gets another, and what was known below the old one is never found again.
/// The keys of a request are stored in its order, so that one like it is read from front to back without a hash.
/// </remarks>
/// <param name="shared">The entries of all tenants.</param>
internal sealed class SeriesTree(CacheGenerations<KeyTable> shared) : TwoGenerationCache<KeyTable>(shared)
{
    /// <summary>Nodes are this far apart; the numbers from one to the next stand for the same bytes with something else that tells them apart.</summary>
    public const ulong Siblings = 16;

    /// <summary>The node of some bytes below another one.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="parent">The other one; 0 for none.</param>
    /// <param name="cursor">Expects a key, perhaps; receives where the next one is expected.</param>
    /// <param name="isNew">True when they were not seen before, or long ago.</param>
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

    /// <summary>The attributes of the point that is expected next below a node; empty for none.</summary>
    public static ReadOnlySpan<byte> ExpectedAttributes(ulong parent, in SeriesHandleCursor cursor) =>
        cursor.Table is { } table ? table.HeadOfNext(cursor.Place, parent) : [];

    /// <summary>Finds the series of a point.</summary>
    /// <param name="attributes">The fields of its attributes.</param>
    /// <param name="parent">The node of its metric.</param>
    /// <param name="cursor">Expects a key, perhaps; receives where the next one is expected.</param>
    /// <param name="series">The series, in the order they were added in; none where it is known that there are none.</param>
    /// <param name="stream">The point's stream, without its scope, which is not part of the key.</param>
    public bool TryFindSeries(
        ReadOnlySpan<byte> attributes, ulong parent, scoped ref SeriesHandleCursor cursor, out ReadOnlySpan<SeriesHandle> series, out StreamId stream)
    {
        bool isFound = TryFind(attributes, parent, isSeries: true, ref cursor, out ReadOnlySpan<byte> payload);
        series = isFound ? SeriesOf(payload) : default;
        stream = isFound ? new StreamId(MemoryMarshal.Read<uint>(payload), MemoryMarshal.Read<uint>(payload[sizeof(uint)..]), Scope: 0) : default;
        return isFound;
    }

    /// <summary>Remembers the series of a point that <see cref="TryFindSeries"/> did not know.</summary>
    public void AddSeries(ReadOnlySpan<byte> attributes, ulong parent, ReadOnlySpan<SeriesHandle> series, StreamId stream)
    {
        byte[] payload = [.. MemoryMarshal.AsBytes<uint>([stream.Resource, stream.Point]), .. MemoryMarshal.AsBytes(series)];
        Store(attributes, parent, payload);
    }

    private static ReadOnlySpan<SeriesHandle> SeriesOf(ReadOnlySpan<byte> payload) => MemoryMarshal.Cast<byte, SeriesHandle>(payload[(2 * sizeof(uint))..]);

    private bool TryFind(ReadOnlySpan<byte> bytes, ulong parent, bool isSeries, scoped ref SeriesHandleCursor cursor, out ReadOnlySpan<byte> payload)
    {
        ReadOnlySpan<byte> tail = MemoryMarshal.AsBytes(new ReadOnlySpan<ulong>(in parent));
        KeyTable young = Young;
        if (cursor.Table == young && young.TryMatchWhole(ref cursor.Place, bytes, parent, out payload))
        {
            return true;
        }

        ulong hash = Hash(bytes, parent);
        if (young.TryFind(hash, bytes, tail, out payload, out uint place))
        {
            cursor.MoveTo(young, place);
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

    // Returns what is stored: another request may have been here meanwhile.
    private ReadOnlySpan<byte> Store(ReadOnlySpan<byte> bytes, ulong parent, ReadOnlySpan<byte> payload)
    {
        ulong hash = Hash(bytes, parent);
        ReadOnlySpan<byte> tail = MemoryMarshal.AsBytes(new ReadOnlySpan<ulong>(in parent));
        lock (Shared.Gate)
        {
            KeyTable young = MakeRoom();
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
