using System.Text.Json;
using System.Text.Json.Serialization;
using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Storage.Records;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Wal.Format;
using Text = System.Text.Encoding;

namespace Tsdb.Cluster.Following;

/// <summary>A node's durable replication state: its role, term and WAL positions. Immutable.</summary>
/// <remarks>The file is <c>cluster/role.json</c> (authoritative: docs/formats/cluster.md#role).</remarks>
internal sealed record NodeRole
{
    private const string FileName = "role.json";
    private const int Version = 3;

    /// <summary>The format version of the file.</summary>
    [JsonPropertyName("version")]
    public int FileVersion { get; init; } = Version;

    /// <summary>Increases with each failover. Of two primaries, the one with the higher term is valid.</summary>
    public ulong Term { get; init; } = 1;

    /// <summary>The id of this node's WAL, which changes with each term as primary and each full resync; null while it equals the node id.</summary>
    public string? Log { get; init; }

    /// <summary>The address of this node's primary; null on the primary.</summary>
    public string? Follows { get; init; }

    /// <summary>The id of the WAL that this node applies; its own on a former primary. Null while the node has no data.</summary>
    public string? Source { get; init; }

    /// <summary>The durably applied position in each shard of the source WAL; empty on the primary.</summary>
    public IReadOnlyList<WalPosition> Places { get; init; } = [];

    /// <summary>This node holds everything that its primary had on disk at this time.</summary>
    public DateTimeOffset? CompleteThrough { get; init; }

    /// <summary>The address of the primary that this node replaced; null if there was none.</summary>
    public string? TookOverFrom { get; init; }

    /// <summary>The time of the promotion.</summary>
    public DateTimeOffset? TookOver { get; init; }

    /// <summary>The standby that was promoted in place of this primary; null if none is known.</summary>
    public Successor? Successor { get; init; }

    /// <summary>The history that maps positions in the WALs of past primaries to positions in the local WAL.</summary>
    public IReadOnlyList<WalMapping> Trail { get; init; } = [];

    /// <summary>The addresses of this node's current and former standbys.</summary>
    public IReadOnlyList<string> Followers { get; init; } = [];

    /// <summary>A snapshot is being installed; the next start resumes the installation.</summary>
    public bool IsInstalling { get; init; }

    /// <summary>A full resync must keep the old data in <c>cluster/former</c>, because it may hold samples that no other node has.</summary>
    public bool KeepsFormer { get; init; }

    /// <summary>The content of the data directory's file <c>DIRECTORY_ID</c>; null until the node has opened its data.</summary>
    public string? DirectoryId { get; init; }

    /// <summary>The durable end of the local WAL when this file was written; null if unknown.</summary>
    public IReadOnlyList<WalPosition>? Synced { get; init; }

    /// <summary>On a primary, a lower bound of its high watermark; null before its first acknowledged write.</summary>
    public IReadOnlyList<WalPosition>? Committed { get; init; }

    /// <summary>Why this node lacks data that it acknowledged; null if it does not. Only a full resync or a forced recovery clears it.</summary>
    public string? DataLoss { get; init; }

    /// <summary>The lost WAL segments and state checkpoints at the last completed start. Any more were found by a start that then crashed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int LostFiles { get; init; }

    /// <summary>The next start runs a full resync, if another node is the primary.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NeedsResync { get; init; }

    /// <summary>The node replays a new primary's WAL from an earlier position, and is not consistent at <see cref="Places"/> yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCatchingUp { get; init; }

    /// <summary>The node has deleted samples to truncate its divergent tail, and has not yet refetched the acknowledged ones.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTruncating { get; init; }

    /// <summary>A forced recovery made this node the primary of its current term, so other nodes may hold acknowledged writes that it lacks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForced { get; init; }

    /// <summary>Returns true if this node's data ends with its own WAL: it is the primary, or has not recorded the end of its term.</summary>
    public bool OwnsSource(NodeId node) => Source is null ? Follows is null : Source == OwnWalId(node);

    /// <summary>Ends a term as primary. The node becomes a replica of its former WAL, whose id is never reused.</summary>
    public NodeRole EndTerm(NodeId node, IReadOnlyList<WalPosition> ends) => this with
    {
        Log = NodeId.Create().ToString(),
        Source = OwnWalId(node),
        Places = ends,
        IsForced = false,
        Trail = WalMapping.Add(Trail, new WalMapping(OwnWalId(node), ends, ends) { Term = Term, IsOwn = true, Committed = Committed }),
        Committed = null,
    };

    /// <summary>Returns the id of this node's WAL.</summary>
    public string OwnWalId(NodeId node) => Log ?? node.ToString();

    /// <summary>Reads a node's role; null if the file does not exist.</summary>
    /// <exception cref="DataFolderException">The file is corrupt or has a newer version.</exception>
    public static NodeRole? TryRead(ClusterDirectory directory)
    {
        if (directory.TryRead(FileName) is not { } text)
        {
            return null;
        }

        try
        {
            string path = directory.PathOf(FileName);
            return ClusterFormats.DecodeRole(Text.UTF8.GetBytes(text), path, root => root.GetProperty("version").GetInt32() is > Version and var version
                ? throw new DataFolderException(directory.Path, $"{path} has unsupported version {version}: use the newer release that wrote it.")
                : root.Deserialize(RoleJson.Default.NodeRole));
        }
        catch (CorruptionException error)
        {
            throw new DataFolderException(directory.Path, $"{error.Path} is corrupt: {error.Detail}. Replace this node with an empty data directory.", error);
        }
    }

    /// <summary>Writes the role atomically, with a checksum: one wrong digit would make this node skip records, or wrongly win an election.</summary>
    public void Write(ClusterDirectory directory) => directory.Write(FileName, Text.UTF8.GetString(
        ChecksummedJson.WithChecksum(JsonSerializer.SerializeToUtf8Bytes(this with { FileVersion = Version }, RoleJson.Default.NodeRole))));
}
