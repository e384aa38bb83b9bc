using System.Buffers.Binary;
using System.Collections.Immutable;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using TextEncoding = System.Text.Encoding;

namespace Tsdb.Cluster.Placement;

/// <summary>Serializes the shard map, for the wire and for disk. It writes the oldest version that can hold a map, which older releases can read.</summary>
/// <remarks>
/// <code>
///  0  u16 version   2  u16 members   4  u16 last number   6  u16 flags   8  i64 map version
/// 16  versions 1 and 2: the only group, once for each of the 1,024 virtual shards: u32 epoch, 4 × u16 replica (ReplicaSet)
///     members: u16 number, u8 role, u8 flags, 16-byte node id, then address, client address, zone and version as strings (u16 length, UTF-8)
///     from version 2: u16 count of removed members, a 16-byte node id each; u16 count of settings, each a string, u16 count of values, and the strings
///     version 3: u16 last group, u32 last move, i64 canceled version
///                u16 count of groups: u16 number, name, u8 flags, u32 epoch, 4 × u16 replica
///                1,024 × u16 owner, 1,024 × u16 target
///                u16 count of moves: u32 id, u16 source, u16 destination, 128-byte shard bitmap, u8 phase
///     version 4: as version 3, in a cluster whose default database is unified
///     version 5: as version 3, with a flag for that, and then u16 cluster format, the row placement, and the row shards of each move
///     u32 CRC-32C of all preceding bytes
/// </code>
/// Authoritative: docs/formats/cluster.md#shard-map.
/// </remarks>
internal static class ShardMapFormat
{
    private const ushort PlainVersion = 1; // no removed members or settings
    private const ushort SingleGroupVersion = 2;
    private const ushort ShardedVersion = 3;
    private const ushort UnifiedVersion = 4; // not a flag, which a member of 0.6.0 would clear when it changes the map
    private const ushort FormatVersion = 5;
    private const ushort LabelsDatabases = 1;
    private const ushort UnifiesDefault = 2;
    private const int HeaderBytes = 16;
    private const int ShardBytes = 12;
    private const int ChecksumBytes = 4;
    private const int IdBytes = 16;
    private const byte Drained = 1;
    private const byte NonVoter = 2;

    /// <summary>Serializes a map.</summary>
    /// <exception cref="OverflowException">A string is longer than 65,535 bytes.</exception>
    public static byte[] Write(ShardMap map)
    {
        ushort version = map switch
        {
            { Format: > ClusterFormat.First } => FormatVersion,
            { IsSharded: true, UnifiesDefault: true } => UnifiedVersion,
            { IsSharded: true } => ShardedVersion,
            { Removed.IsEmpty: true, Settings.IsEmpty: true } => PlainVersion,
            _ => SingleGroupVersion,
        };
        var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(version);
        writer.Write((ushort)map.Members.Length);
        writer.Write(map.LastNumber.Value);
        writer.Write((ushort)((map.LabelsDatabases ? LabelsDatabases : 0) | (version == FormatVersion && map.UnifiesDefault ? UnifiesDefault : 0)));
        writer.Write(map.Version);
        ShardGroup only = map.Home.Group;
        for (int shard = 0; version < ShardedVersion && shard < VirtualShard.Count; shard++)
        {
            writer.Write(only.Epoch);
            writer.Write(only.ReplicaSet.Bits);
        }

        foreach (Member member in map.Members)
        {
            WriteMember(writer, member);
        }

        if (version > PlainVersion)
        {
            WriteList(writer, map.Removed, id => writer.Write(id.ToByteArray(bigEndian: true)));
            WriteList(writer, map.Settings, setting =>
            {
                WriteText(writer, setting.Name);
                WriteList(writer, setting.Values, value => WriteText(writer, value));
            });
        }

        if (version >= ShardedVersion)
        {
            WriteGroups(writer, map);
        }

        if (version == FormatVersion)
        {
            writer.Write((ushort)map.Format);
            WriteList(writer, map.Rows.Bytes.ToArray(), writer.Write);
            map.Moves.ToList().ForEach(move => WriteList(writer, move.RowShards?.ToBytes() ?? [], writer.Write));
        }

        writer.Write(Castagnoli.Compute(bytes.GetBuffer().AsSpan(0, (int)bytes.Length)));
        return bytes.ToArray();
    }

    /// <summary>Deserializes a map.</summary>
    /// <param name="bytes">The complete serialized map.</param>
    /// <param name="source">The origin of the bytes, for error messages.</param>
    /// <exception cref="CorruptionException">The bytes are corrupt, or have a newer format version.</exception>
    public static ShardMap Read(ReadOnlySpan<byte> bytes, string source)
    {
        ushort version = Check(bytes, source);

        // The checksum was verified, so the lengths are trusted.
        using var reader = new BinaryReader(new MemoryStream(bytes[sizeof(ushort)..].ToArray()));
        (int members, ushort lastNumber, ushort flags) = (reader.ReadUInt16(), reader.ReadUInt16(), reader.ReadUInt16());
        var map = new ShardMap { LastNumber = new(lastNumber), LabelsDatabases = (flags & LabelsDatabases) != 0, Version = reader.ReadInt64() };
        map = (version < ShardedVersion ? ReadOnlyGroup(reader, map) : map) with
        {
            Members = [.. Enumerable.Range(0, members).Select(_ => ReadMember(reader))],
            Removed = version == PlainVersion ? [] : ReadList(reader, () => new Guid(reader.ReadBytes(IdBytes), bigEndian: true)),
            Settings = version == PlainVersion ? [] : ReadList(reader, () => new ClusterSetting(ReadText(reader), ReadList(reader, () => ReadText(reader)))),
        };
        map = version >= ShardedVersion ? ReadGroups(reader, map) with { UnifiesDefault = version == UnifiedVersion || (flags & UnifiesDefault) != 0 } : map;
        map = version == FormatVersion ? ReadFormat(reader, map, source) : map;
        return map.Groups.All(group => group.ReplicaSet.IsValid)
            ? map
            : throw new CorruptionException(source, HeaderBytes, "The shard map has an invalid replica set.");
    }

    // Returns the format version.
    private static ushort Check(ReadOnlySpan<byte> bytes, string source)
    {
        if (bytes.Length < HeaderBytes + (VirtualShard.Count * 2 * sizeof(ushort)) + ChecksumBytes)
        {
            throw new CorruptionException(source, bytes.Length, "The shard map is truncated.");
        }

        ushort version = BinaryPrimitives.ReadUInt16LittleEndian(bytes);
        if (version is < PlainVersion or > FormatVersion)
        {
            throw new CorruptionException(source, 0, $"The shard map has format version {version}; this program reads versions up to {FormatVersion}.");
        }

        int end = bytes.Length - ChecksumBytes;
        return BinaryPrimitives.ReadUInt32LittleEndian(bytes[end..]) == Castagnoli.Compute(bytes[..end])
            ? version
            : throw new CorruptionException(source, end, "The shard map does not match its checksum.");
    }

    // Every release gave all virtual shards the same placement.
    private static ShardMap ReadOnlyGroup(BinaryReader reader, ShardMap map)
    {
        var group = new ShardGroup(new GroupNumber(1), ShardGroup.FirstName) { Epoch = reader.ReadUInt32(), ReplicaSet = new(reader.ReadUInt64()) };
        reader.BaseStream.Position += (VirtualShard.Count - 1) * ShardBytes;
        return group.ReplicaSet == default
            ? map
            : map with { Groups = [group], LastGroup = group.Number, Owners = map.Owners.With(ShardSet.All, group.Number) };
    }

    private static ShardMap ReadGroups(BinaryReader reader, ShardMap map)
    {
        return map with
        {
            IsSharded = true,
            LastGroup = ReadGroup(),
            LastMove = reader.ReadUInt32(),
            CanceledVersion = reader.ReadInt64(),
            Groups = ReadList(reader, () => new ShardGroup(ReadGroup(), ReadText(reader))
            {
                IsDecommissioned = reader.ReadBoolean(),
                Epoch = reader.ReadUInt32(),
                ReplicaSet = new(reader.ReadUInt64()),
            }),
            Owners = ShardAssignment.Empty.Select((_, _) => ReadGroup()),
            Plan = ShardAssignment.Empty.Select((_, _) => ReadGroup()),
            Moves = ReadList(reader, () => new ShardMove(
                reader.ReadUInt32(), ReadGroup(), ReadGroup(), ShardSet.FromBitmap(reader.ReadBytes(ShardSet.BitmapBytes)), (MovePhase)reader.ReadByte())),
        };

        GroupNumber ReadGroup() => new(reader.ReadUInt16());
    }

    private static ShardMap ReadFormat(BinaryReader reader, ShardMap map, string source)
    {
        var format = (ClusterFormat)reader.ReadUInt16();
        return Enum.IsDefined(format) && RowPlacement.TryRead(ReadBytes(reader), out RowPlacement? rows)
            ? map with { Format = format, Rows = rows, Moves = [.. map.Moves.Select(WithRowShards)] }
            : throw new CorruptionException(source, 0, $"The cluster has format {(int)format}, which needs a newer release.");

        ShardMove WithRowShards(ShardMove move) => ShardSet.TryRead(ReadBytes(reader), out ShardSet? shards) ? move with { RowShards = shards } : move;
    }

    private static void WriteGroups(BinaryWriter writer, ShardMap map)
    {
        writer.Write(map.LastGroup.Value);
        writer.Write(map.LastMove);
        writer.Write(map.CanceledVersion);
        WriteList(writer, map.Groups, group =>
        {
            writer.Write(group.Number.Value);
            WriteText(writer, group.Name);
            writer.Write(group.IsDecommissioned);
            writer.Write(group.Epoch);
            writer.Write(group.ReplicaSet.Bits);
        });
        foreach (GroupNumber group in from assignment in new[] { map.Owners, map.Plan } from shard in ShardSet.All.Shards select assignment[shard])
        {
            writer.Write(group.Value);
        }

        WriteList(writer, map.Moves, move =>
        {
            writer.Write(move.Id);
            writer.Write(move.From.Value);
            writer.Write(move.To.Value);
            writer.Write(move.Shards.Bitmap);
            writer.Write((byte)move.Phase);
        });
    }

    private static Member ReadMember(BinaryReader reader)
    {
        (ushort number, byte role, byte flags) = (reader.ReadUInt16(), reader.ReadByte(), reader.ReadByte());
        return new Member
        {
            Number = new(number),
            Role = (MemberRole)role,
            IsDrained = (flags & Drained) != 0,
            IsNonVoter = (flags & NonVoter) != 0,
            Id = new(reader.ReadBytes(IdBytes), bigEndian: true),
            Address = ReadText(reader),
            ClientAddress = ReadText(reader),
            Zone = ReadText(reader),
            Version = ReadText(reader),
        };
    }

    private static void WriteMember(BinaryWriter writer, Member member)
    {
        writer.Write(member.Number.Value);
        writer.Write((byte)member.Role);
        writer.Write((byte)((member.IsDrained ? Drained : 0) | (member.IsNonVoter ? NonVoter : 0)));
        writer.Write(member.Id.ToByteArray(bigEndian: true));
        Array.ForEach([member.Address, member.ClientAddress, member.Zone, member.Version], text => WriteText(writer, text));
    }

    private static ImmutableArray<T> ReadList<T>(BinaryReader reader, Func<T> read) => [.. Enumerable.Range(0, reader.ReadUInt16()).Select(_ => read())];

    private static void WriteList<T>(BinaryWriter writer, IReadOnlyList<T> items, Action<T> write)
    {
        writer.Write(checked((ushort)items.Count));
        foreach (T item in items)
        {
            write(item);
        }
    }

    private static byte[] ReadBytes(BinaryReader reader) => reader.ReadBytes(reader.ReadUInt16());

    private static string ReadText(BinaryReader reader) => TextEncoding.UTF8.GetString(ReadBytes(reader));

    private static void WriteText(BinaryWriter writer, string text) => WriteList(writer, TextEncoding.UTF8.GetBytes(text), writer.Write);
}
