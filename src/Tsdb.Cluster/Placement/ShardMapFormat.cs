using System.Buffers.Binary;
using System.Collections.Immutable;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using TextEncoding = System.Text.Encoding;

namespace Tsdb.Cluster.Placement;

/// <summary>Serializes the shard map, for the wire and for disk.</summary>
/// <remarks>
/// <code>
///  0  u16 version   2  u16 members   4  u16 last number   6  u16 0   8  i64 map version
/// 16  1,024 virtual shards: u32 epoch, 4 × u16 replica (ReplicaSet)
///     members: u16 number, u8 role, u8 flags, 16-byte node id, then address, client address, zone and version as strings (u16 length, UTF-8)
///     version 2 only: u16 count of removed members, a 16-byte node id each; u16 count of settings, each a string, u16 count of values, and the strings
///     u32 CRC-32C of all preceding bytes
/// </code>
/// Authoritative: docs/formats.md#shard-map.
/// </remarks>
internal static class ShardMapFormat
{
    private const ushort Version = 2;
    private const ushort PlainVersion = 1; // ends after the members; written when there are no removed members or settings
    private const int HeaderBytes = 16;
    private const int ShardBytes = 12;
    private const int MembersOffset = HeaderBytes + (VirtualShard.Count * ShardBytes);
    private const int MemberBytes = 20; // excluding its strings
    private const int ChecksumBytes = 4;
    private const int IdBytes = 16;
    private const byte Drained = 1;

    /// <summary>Serializes a map.</summary>
    /// <exception cref="OverflowException">A string is longer than 65,535 bytes.</exception>
    public static byte[] Write(ShardMap map)
    {
        bool isPlain = map.Removed.IsEmpty && map.Settings.IsEmpty;
        byte[] bytes = new byte[MembersOffset + map.Members.Sum(LengthOf) + (isPlain ? 0 : LengthOfRest(map)) + ChecksumBytes];
        BinaryPrimitives.WriteUInt16LittleEndian(bytes, isPlain ? PlainVersion : Version);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(2), (ushort)map.Members.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(4), map.LastNumber.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), map.Version);
        Span<byte> rest = bytes.AsSpan(HeaderBytes);
        foreach (ShardPlacement shard in map.Shards)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(rest, shard.Epoch);
            BinaryPrimitives.WriteUInt64LittleEndian(rest[4..], shard.ReplicaSet.Bits);
            rest = rest[ShardBytes..];
        }

        foreach (Member member in map.Members)
        {
            WriteMember(ref rest, member);
        }

        if (!isPlain)
        {
            WriteRest(ref rest, map);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(rest, Castagnoli.Compute(bytes.AsSpan(..^ChecksumBytes)));
        return bytes;
    }

    /// <summary>Deserializes a map.</summary>
    /// <param name="bytes">The complete serialized map.</param>
    /// <param name="source">The origin of the bytes, for error messages.</param>
    /// <exception cref="CorruptionException">The bytes are corrupt, or have a newer format version.</exception>
    public static ShardMap Read(ReadOnlySpan<byte> bytes, string source)
    {
        if (bytes.Length < MembersOffset + ChecksumBytes)
        {
            throw new CorruptionException(source, bytes.Length, "The shard map is truncated.");
        }

        if (BinaryPrimitives.ReadUInt16LittleEndian(bytes) is var version && version is not (PlainVersion or Version))
        {
            throw new CorruptionException(source, 0, $"The shard map has format version {version}; this program reads versions up to {Version}.");
        }

        int end = bytes.Length - ChecksumBytes;
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes[end..]) != Castagnoli.Compute(bytes[..end]))
        {
            throw new CorruptionException(source, end, "The shard map does not match its checksum.");
        }

        ReadOnlySpan<byte> rest = bytes[MembersOffset..end];
        var map = new ShardMap
        {
            Version = BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]),
            LastNumber = new(BinaryPrimitives.ReadUInt16LittleEndian(bytes[4..])),
            Shards = ReadShards(bytes[HeaderBytes..MembersOffset]),
            Members = ReadMembers(ref rest, BinaryPrimitives.ReadUInt16LittleEndian(bytes[2..])),
            Removed = version == PlainVersion ? [] : ReadRemoved(ref rest),
            Settings = version == PlainVersion ? [] : ReadSettings(ref rest),
        };
        return map.Shards.All(shard => shard.ReplicaSet.IsValid)
            ? map
            : throw new CorruptionException(source, HeaderBytes, "The shard map has an invalid replica set.");
    }

    private static ImmutableArray<ShardPlacement> ReadShards(ReadOnlySpan<byte> bytes)
    {
        var shards = new ShardPlacement[VirtualShard.Count];
        for (int i = 0; i < shards.Length; i++)
        {
            ReadOnlySpan<byte> shard = bytes[(i * ShardBytes)..];
            shards[i] = new(BinaryPrimitives.ReadUInt32LittleEndian(shard), new(BinaryPrimitives.ReadUInt64LittleEndian(shard[4..])));
        }

        return ImmutableArray.Create(shards);
    }

    // The checksum was verified, so the lengths are trusted.
    private static ImmutableArray<Member> ReadMembers(ref ReadOnlySpan<byte> bytes, int count)
    {
        ImmutableArray<Member>.Builder members = ImmutableArray.CreateBuilder<Member>(count);
        for (int i = 0; i < count; i++)
        {
            ReadOnlySpan<byte> fixedPart = bytes[..MemberBytes];
            bytes = bytes[MemberBytes..];
            members.Add(new Member
            {
                Number = new(BinaryPrimitives.ReadUInt16LittleEndian(fixedPart)),
                Role = (MemberRole)fixedPart[2],
                IsDrained = (fixedPart[3] & Drained) != 0,
                Id = new(fixedPart[4..], bigEndian: true),
                Address = ReadText(ref bytes),
                ClientAddress = ReadText(ref bytes),
                Zone = ReadText(ref bytes),
                Version = ReadText(ref bytes),
            });
        }

        return members.MoveToImmutable();
    }

    private static ImmutableArray<Guid> ReadRemoved(ref ReadOnlySpan<byte> bytes)
    {
        var removed = new Guid[ReadCount(ref bytes)];
        for (int i = 0; i < removed.Length; i++)
        {
            removed[i] = new(bytes[..IdBytes], bigEndian: true);
            bytes = bytes[IdBytes..];
        }

        return ImmutableArray.Create(removed);
    }

    private static ImmutableArray<ClusterSetting> ReadSettings(ref ReadOnlySpan<byte> bytes)
    {
        var settings = new ClusterSetting[ReadCount(ref bytes)];
        for (int i = 0; i < settings.Length; i++)
        {
            string name = ReadText(ref bytes);
            string[] values = new string[ReadCount(ref bytes)];
            for (int j = 0; j < values.Length; j++)
            {
                values[j] = ReadText(ref bytes);
            }

            settings[i] = new(name, values);
        }

        return ImmutableArray.Create(settings);
    }

    private static int ReadCount(ref ReadOnlySpan<byte> bytes)
    {
        int count = BinaryPrimitives.ReadUInt16LittleEndian(bytes);
        bytes = bytes[sizeof(ushort)..];
        return count;
    }

    private static string ReadText(ref ReadOnlySpan<byte> bytes)
    {
        int end = 2 + BinaryPrimitives.ReadUInt16LittleEndian(bytes);
        string text = TextEncoding.UTF8.GetString(bytes[2..end]);
        bytes = bytes[end..];
        return text;
    }

    private static void WriteMember(ref Span<byte> rest, Member member)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(rest, member.Number.Value);
        rest[2] = (byte)member.Role;
        rest[3] = member.IsDrained ? Drained : (byte)0;
        member.Id.TryWriteBytes(rest[4..], bigEndian: true, out _);
        rest = rest[MemberBytes..];
        foreach (string text in TextsOf(member))
        {
            WriteText(ref rest, text);
        }
    }

    private static void WriteRest(ref Span<byte> rest, ShardMap map)
    {
        WriteCount(ref rest, map.Removed.Length);
        foreach (Guid id in map.Removed)
        {
            id.TryWriteBytes(rest, bigEndian: true, out _);
            rest = rest[IdBytes..];
        }

        WriteCount(ref rest, map.Settings.Length);
        foreach (ClusterSetting setting in map.Settings)
        {
            WriteText(ref rest, setting.Name);
            WriteCount(ref rest, setting.Values.Count);
            foreach (string value in setting.Values)
            {
                WriteText(ref rest, value);
            }
        }
    }

    private static void WriteCount(ref Span<byte> rest, int count)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(rest, checked((ushort)count));
        rest = rest[sizeof(ushort)..];
    }

    private static void WriteText(ref Span<byte> rest, string text)
    {
        int length = TextEncoding.UTF8.GetBytes(text, rest[sizeof(ushort)..]);
        WriteCount(ref rest, length);
        rest = rest[length..];
    }

    private static int LengthOf(Member member) => MemberBytes + TextsOf(member).Sum(LengthOf);

    private static int LengthOfRest(ShardMap map) =>
        sizeof(ushort) + (map.Removed.Length * IdBytes) + sizeof(ushort)
        + map.Settings.Sum(setting => LengthOf(setting.Name) + sizeof(ushort) + setting.Values.Sum(LengthOf));

    private static int LengthOf(string text) => sizeof(ushort) + TextEncoding.UTF8.GetByteCount(text);

    private static IEnumerable<string> TextsOf(Member member) => [member.Address, member.ClientAddress, member.Zone, member.Version];
}
