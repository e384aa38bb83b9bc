using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>The file SHARDS of a sharded node. A node that is restored from it claims these virtual shards, before it opens the database.</summary>
/// <remarks>Authoritative: docs/formats/cluster.md#shards.</remarks>
/// <param name="Group">The name of its shard group.</param>
/// <param name="Shards">The virtual shards that the directory has completely. It may have parts of others.</param>
/// <param name="LabelsDatabases">Whether the cluster adds the db label by default.</param>
/// <param name="UnifiesDefault">Whether the cluster stores its default database without that label.</param>
internal sealed record ShardsFile(string Group, ShardSet Shards, bool LabelsDatabases, bool UnifiesDefault)
{
    public const string Name = "SHARDS";

    private const int FirstVersion = 1;
    private const int UnifiedVersion = 2;

    /// <summary>Reads the file of a data directory; null if it has none.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">The file has a newer version.</exception>
    public static ShardsFile? TryRead(IFileSystem files, string directory) =>
        files.FileExists(PathIn(directory)) ? Decode(files.ReadWhole(PathIn(directory)), PathIn(directory)) : null;

    /// <summary>Decodes the file's bytes.</summary>
    /// <inheritdoc cref="TryRead" path="/exception"/>
    public static ShardsFile Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, root =>
        root.GetProperty("version").GetInt32() is var version && version > UnifiedVersion
            ? throw new DataFolderException(path, $"{path} has unsupported version {version}: use the newer release that wrote it.")
            : new ShardsFile(
                root.GetProperty("group").GetString()!,
                ShardSet.TryParse(root.GetProperty("shards").GetString()!) ?? ShardSet.Empty,
                root.GetProperty("labelsDatabases").GetBoolean(),
                UnifiesDefault: version == UnifiedVersion));

    /// <summary>Writes the file durably.</summary>
    public void Write(IFileSystem files, string directory) => files.ReplaceListed(PathIn(directory), ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("version", UnifiesDefault ? UnifiedVersion : FirstVersion);
        json.WriteString("group", Group);
        json.WriteString("shards", Shards.ToString());
        json.WriteBoolean("labelsDatabases", LabelsDatabases);
    }));

    private static string PathIn(string directory) => Path.Combine(directory, Name);
}
