using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>The file SHARDS of a sharded node. A node that is restored from it claims these virtual shards, before it opens the database.</summary>
/// <remarks>Authoritative: docs/formats/cluster.md#shards.</remarks>
/// <param name="Group">The name of its shard group.</param>
/// <param name="Shards">The virtual shards that the directory has completely, with their placement. It may have parts of others.</param>
/// <param name="LabelsDatabases">Whether the cluster adds the db label by default.</param>
/// <param name="UnifiesDefault">Whether the cluster stores its default database without that label.</param>
internal sealed record ShardsFile(string Group, ShardSet Shards, bool LabelsDatabases, bool UnifiesDefault)
{
    public const string Name = "SHARDS";

    private const int FirstVersion = 1;
    private const int UnifiedVersion = 2;
    private const int PlacedVersion = 3;

    /// <summary>Reads the file of a data directory; null if it has none.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">The file has a newer version.</exception>
    public static ShardsFile? TryRead(IFileSystem files, string directory) =>
        files.FileExists(PathIn(directory)) ? Decode(files.ReadWhole(PathIn(directory)), PathIn(directory)) : null;

    /// <summary>Decodes the file's bytes.</summary>
    /// <inheritdoc cref="TryRead" path="/exception"/>
    public static ShardsFile Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, root =>
        root.GetProperty("version").GetInt32() is var version && version > PlacedVersion
            ? throw new DataFolderException(path, $"{path} has unsupported version {version}: use the newer release that wrote it.")
            : new ShardsFile(
                root.GetProperty("group").GetString()!,
                (ShardSet.TryParse(root.GetProperty("shards").GetString()!) ?? ShardSet.Empty)
                    .In(version == PlacedVersion ? ReadPlacement(root) : RowPlacement.BySeries),
                root.GetProperty("labelsDatabases").GetBoolean(),
                UnifiesDefault: version == PlacedVersion ? root.GetProperty("unifiesDefault").GetBoolean() : version == UnifiedVersion));

    /// <summary>Writes the file durably.</summary>
    public void Write(IFileSystem files, string directory) => files.ReplaceListed(PathIn(directory), ChecksummedJson.Encode(json =>
    {
        int version = this switch
        {
            { Shards.Placement.IsBySeries: false } => PlacedVersion,
            { UnifiesDefault: true } => UnifiedVersion,
            _ => FirstVersion,
        };
        json.WriteNumber("version", version);
        json.WriteString("group", Group);
        json.WriteString("shards", Shards.ToString());
        json.WriteBoolean("labelsDatabases", LabelsDatabases);
        if (version == PlacedVersion)
        {
            json.WriteBoolean("unifiesDefault", UnifiesDefault);
            json.WriteBase64String("rows", Shards.Placement.Bytes);
        }
    }));

    private static RowPlacement ReadPlacement(JsonElement root) =>
        RowPlacement.TryRead(root.GetProperty("rows").GetBytesFromBase64(), out RowPlacement? placement)
            ? placement
            : throw new FormatException("invalid rows");

    private static string PathIn(string directory) => Path.Combine(directory, Name);
}
