using System.Diagnostics.CodeAnalysis;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Errors;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Records;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Tombstones;

/// <summary>Encodes the on-disk files TOMBSTONES and TOMBSTONES.copy: a header, then one record per deletion.</summary>
/// <remarks>
/// <code>
///  payload: sequence, tenant: varint each | min time, zig-zag varint | max time minus min time, varint
///           | matchers, varint; each: type u8 (0 =, 1 !=, 2 =~, 3 !~) | name, value: varint length and UTF-8 each
///           | only with a shard set: its bitmap, 128 bytes, and in version 3 its placement
/// </code>
/// Authoritative: docs/formats/blocks.md#tombstones.
/// </remarks>
internal static class TombstoneFile
{
    /// <summary>The file name in the data directory.</summary>
    public const string Name = "TOMBSTONES";

    /// <summary>The name of the second file, which has the same records.</summary>
    public const string CopyName = "TOMBSTONES.copy";

    private const ulong Magic = 0x424D4F54_42445354; // "TSDBTOMB"
    private const uint PlainVersion = 2; // version 1 has the same records
    private const uint PlacedVersion = 3;

    public static byte[] Encode(IReadOnlyList<Tombstone> tombstones) =>
    [
        .. RecordFormat.EncodeHeader(Magic, HavePlacement(tombstones) ? PlacedVersion : PlainVersion),
        .. EncodeRecords(tombstones, RecordFormat.HeaderBytes),
    ];

    /// <summary>Returns true if the tombstones need the header of version 3. Earlier releases would skip them as corrupt.</summary>
    public static bool HavePlacement(IEnumerable<Tombstone> tombstones) => tombstones.Any(tombstone => tombstone.Shards is { Placement.IsBySeries: false });

    /// <summary>Encodes tombstones as records that start at the given file offset.</summary>
    public static byte[] EncodeRecords(IEnumerable<Tombstone> tombstones, long offsetBytes)
    {
        using var records = new MemoryStream();
        foreach (Tombstone tombstone in tombstones)
        {
            records.Write(RecordFormat.EncodeRecord(PayloadOf(tombstone), offsetBytes + records.Length));
        }

        return records.ToArray();
    }

    /// <summary>Decodes a file, skipping corrupt records.</summary>
    /// <param name="bytes">The whole file.</param>
    /// <param name="path">The file, for messages.</param>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public static TombstoneFileContent Decode(ReadOnlySpan<byte> bytes, string path)
    {
        CorruptionException? corruption = RecordFormat.HasHeader(bytes, Magic, PlacedVersion, path)
            ? null
            : new CorruptionException(path, 0, "the tombstone file header is missing or invalid");
        var tombstones = new List<Tombstone>();
        var gaps = new List<TombstoneGap>();
        int end = RecordFormat.HeaderBytes; // of the last record that was read
        int from = end;
        while (RecordFormat.FindRecord(bytes, from) is { } offset && RecordFormat.TryGetPayload(bytes, offset, out ReadOnlySpan<byte> payload))
        {
            from = offset + RecordFormat.RecordHeaderBytes + payload.Length;
            ulong last = tombstones.Count > 0 ? tombstones[^1].Sequence.Value : 0;
            if (!TryRead(payload, out Tombstone? tombstone) || tombstone.Sequence.Value <= last)
            {
                continue; // valid checksum, but malformed or out of sequence
            }

            if (offset > end)
            {
                corruption ??= new CorruptionException(path, end, $"this record is invalid; the next intact record is at byte {offset}");
                gaps.Add(new TombstoneGap(last, tombstone.Sequence.Value));
            }

            tombstones.Add(tombstone);
            end = from;
        }

        bool hasUnreadEnd = bytes.Length < end || bytes[end..].ContainsAnyExcept((byte)0); // zeros are preallocated space
        return new TombstoneFileContent(path, tombstones, gaps, corruption) { LengthBytes = end, HasUnreadEnd = hasUnreadEnd };
    }

    private static ReadOnlySpan<byte> PayloadOf(Tombstone tombstone)
    {
        var payload = new PayloadBuilder();
        payload.WriteVarint(tombstone.Sequence.Value);
        payload.WriteVarint(tombstone.Tenant.Value);
        payload.WriteZigZag(tombstone.Range.MinTimeNs);
        payload.WriteVarint(unchecked((ulong)(tombstone.Range.MaxTimeNs - tombstone.Range.MinTimeNs)));
        payload.WriteVarint((uint)tombstone.Matchers.Count);
        foreach (LabelMatcher matcher in tombstone.Matchers)
        {
            payload.WriteByte((byte)matcher.Type);
            WriteText(payload, matcher.NameUtf8.Span);
            WriteText(payload, matcher.ValueUtf8.Span);
        }

        if (tombstone.Shards is { } shards)
        {
            payload.Write(shards.ToBytes());
        }

        return payload.Payload;
    }

    private static void WriteText(PayloadBuilder payload, ReadOnlySpan<byte> text)
    {
        payload.WriteVarint((uint)text.Length);
        payload.Write(text);
    }

    private static bool TryRead(ReadOnlySpan<byte> payload, [NotNullWhen(true)] out Tombstone? tombstone)
    {
        int position = 0;
        tombstone = null;
        if (!Varint.TryRead(payload, ref position, out ulong sequence)
            || !Varint.TryReadUInt32(payload, ref position, out uint tenant)
            || !Varint.TryReadZigZag(payload, ref position, out long minTimeNs)
            || !Varint.TryRead(payload, ref position, out ulong spanNs)
            || !Varint.TryReadCount(payload, ref position, payload.Length, out int count))
        {
            return false;
        }

        var range = new TimeRange(minTimeNs, unchecked(minTimeNs + (long)spanNs));
        var matchers = new LabelMatcher[count];
        for (int i = 0; i < count; i++)
        {
            if (!TryReadMatcher(payload, ref position, out matchers[i]!))
            {
                return false;
            }
        }

        ReadOnlySpan<byte> rest = payload[position..];
        bool hasShards = ShardSet.TryRead(rest, out ShardSet? shards);
        tombstone = new Tombstone(new SequenceNumber(sequence), new TenantId(tenant), matchers, range) { Shards = shards };
        return (rest.IsEmpty || hasShards) && !range.IsEmpty;
    }

    private static bool TryReadMatcher(ReadOnlySpan<byte> payload, ref int position, [NotNullWhen(true)] out LabelMatcher? matcher)
    {
        matcher = null;
        if (position == payload.Length || payload[position++] is var type && type > (byte)MatchType.NotMatches
            || !TryReadText(payload, ref position, out string name) || !TryReadText(payload, ref position, out string value))
        {
            return false;
        }

        try
        {
            matcher = new LabelMatcher((MatchType)type, name, value);
            return true;
        }
        catch (ArgumentException)
        {
            return false; // invalid regular expression
        }
    }

    private static bool TryReadText(ReadOnlySpan<byte> payload, ref int position, out string text)
    {
        text = "";
        if (!Varint.TryReadCount(payload, ref position, payload.Length, out int length) || length > payload.Length - position)
        {
            return false;
        }

        text = Text.UTF8.GetString(payload.Slice(position, length));
        position += length;
        return true;
    }
}
