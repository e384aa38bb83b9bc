using System.Runtime.CompilerServices;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.Ingest.Otlp;

/// <summary>The fields common to all point types: attributes, time and flags. Borrowed from the request.</summary>
internal ref struct PointFields
{
    private const uint Varint = 0;
    private const uint Fixed64 = 1;
    private const uint NoRecordedValue = 1;

    /// <summary>The field of the start time in every point.</summary>
    public const uint StartTag = (2 << 3) | Fixed64;

    /// <summary>The field of the time in every point.</summary>
    public const uint TimeTag = (3 << 3) | Fixed64;

    private ulong _flags;

    /// <summary>The concatenated attribute fields.</summary>
    public ReadOnlySpan<byte> Attributes;

    /// <summary>The timestamp, in Unix nanoseconds.</summary>
    public ulong TimeNs;

    /// <summary>The start time; 0 if absent.</summary>
    public ulong StartNs;

    /// <summary>The concatenated exemplar fields.</summary>
    public ReadOnlySpan<byte> Exemplars;

    public readonly long TimeMs => (long)(TimeNs / 1_000_000);

    public readonly long StartMs => (long)(StartNs / 1_000_000);

    /// <summary>True if the point marks its series as stale.</summary>
    public readonly bool IsStale => (_flags & NoRecordedValue) != 0;

    /// <summary>Reads the flags.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryReadFlags(scoped ref ProtobufReader reader, uint tag) => (tag & 7) == Varint ? reader.TryReadVarint(out _flags) : reader.TrySkip(tag);

    /// <summary>Reads attributes that follow each other.</summary>
    /// <param name="reader">Positioned after the first attribute's tag.</param>
    /// <param name="point">The point's message.</param>
    /// <param name="start">Where the first one begins.</param>
    /// <param name="tag">Their tag, of one byte.</param>
    /// <param name="scattered">Joins them to earlier ones.</param>
    /// <param name="expected">The predicted attribute bytes, which are skipped in one step if they match.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryReadAttributes(
        scoped ref ProtobufReader reader,
        ReadOnlySpan<byte> point,
        int start,
        uint tag,
        ScatteredField scattered,
        scoped ReadOnlySpan<byte> expected = default)
    {
        bool isRead = expected.IsEmpty || !point[start..].StartsWith(expected) ? reader.TryReadBytes(out _) : reader.TryMoveTo(start + expected.Length);
        while (isRead && !reader.IsAtEnd && point[reader.Position] == tag)
        {
            isRead = reader.TryReadTag(out _) && reader.TryReadBytes(out _);
        }

        Attributes = isRead ? scattered.Join(Attributes, point[start..reader.Position]) : default;
        return isRead;
    }

    /// <summary>Reads an exemplar, whose field begins at <paramref name="start"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryReadExemplar(scoped ref ProtobufReader reader, ReadOnlySpan<byte> point, int start, ScatteredField scattered)
    {
        bool isRead = reader.TryReadBytes(out _);
        Exemplars = isRead ? scattered.Join(Exemplars, point[start..reader.Position]) : default;
        return isRead;
    }
}
