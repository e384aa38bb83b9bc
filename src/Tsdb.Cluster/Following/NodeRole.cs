using System.Text.Json;
using System.Text.Json.Serialization;
using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>Whether a node takes writes or follows another one, as its file says. Immutable.</summary>
/// <remarks>The file is <c>cluster/role.json</c> (authoritative: docs/formats.md#role).</remarks>
internal sealed record NodeRole
{
    private const string FileName = "role.json";
    private const int Version = 2;

    /// <summary>The version the file was written with.</summary>
    [JsonPropertyName("version")]
    public int FileVersion { get; init; } = Version;

    /// <summary>Grows each time a follower takes over: of two nodes that take writes the one with the higher term is right.</summary>
    public ulong Term { get; init; } = 1;

    /// <summary>
    /// The id of this node's own log, which begins anew when a copy of another node's data takes the place of its own; null as long as none did.
    /// </summary>
    public string? Log { get; init; }

    /// <summary>The address of the node that this one follows; null when it takes writes.</summary>
    public string? Follows { get; init; }

    /// <summary>
    /// The id of the log that is applied here; this node's own for one that took writes until now. Null as long as there is no data.
    /// </summary>
    public string? Source { get; init; }

    /// <summary>How far each shard's log is applied and on disk here; none where it is this node's own.</summary>
    public IReadOnlyList<LogPlace> Places { get; init; } = [];

    /// <summary>Everything that was on the followed node's disk at this time is here.</summary>
    public DateTimeOffset? CompleteThrough { get; init; }

    /// <summary>The address of the node whose place this one took; null when it took none's.</summary>
    public string? TookOverFrom { get; init; }

    /// <summary>When it took it.</summary>
    public DateTimeOffset? TookOver { get; init; }

    /// <summary>How this node's own log goes with those it followed.</summary>
    public IReadOnlyList<WalMapping> Trail { get; init; } = [];

    /// <summary>The addresses of nodes that follow this one, or did.</summary>
    public IReadOnlyList<string> Followers { get; init; } = [];

    /// <summary>The data of a copy is being put into its place: whoever finds this goes on with it.</summary>
    public bool IsInstalling { get; init; }

    /// <summary>What the folder had is kept beside the copy that takes its place: it may have samples that nobody else has.</summary>
    public bool KeepsFormer { get; init; }

    /// <summary>The content of the data directory's file <c>DIRECTORY_ID</c>; null until the node has opened its data.</summary>
    public string? DirectoryId { get; init; }

    /// <summary>How far this node's own WAL was durable when this was written; null if that is unknown.</summary>
    public IReadOnlyList<LogPlace>? Synced { get; init; }

    /// <summary>On a primary, a lower bound of its high watermark; null before its first acknowledged write.</summary>
    public IReadOnlyList<LogPlace>? Committed { get; init; }

    /// <summary>Why this node lacks data that it acknowledged; null if it does not. Only a full resync or a forced recovery clears it.</summary>
    public string? DataLoss { get; init; }

    /// <summary>The next start copies the primary's data, if another node is the primary.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NeedsResync { get; init; }

    /// <summary>The node replays a new primary's WAL from an earlier position, and is not consistent at <see cref="Places"/> yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCatchingUp { get; init; }

    /// <summary>The node has deleted samples to truncate its divergent tail, and has not fetched the acknowledged ones among them again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTruncating { get; init; }

    /// <summary>A forced recovery made this node the primary of its current term, so other nodes may hold acknowledged writes that it lacks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForced { get; init; }

    /// <summary>Returns true if this node's own WAL is the last one that it holds: it is the primary, or has not recorded the end of its term.</summary>
    public bool OwnsSource(NodeId node) => Source is null ? Follows is null : Source == OwnLog(node);

    /// <summary>Ends a term as primary. From then on it is a replica of its former WAL, whose id is never used again.</summary>
    public NodeRole EndTerm(NodeId node, IReadOnlyList<LogPlace> ends) => this with
    {
        Log = NodeId.Create().ToString(),
        Source = OwnLog(node),
        Places = ends,
        IsForced = false,
        Trail = WalMapping.Add(Trail, new WalMapping(OwnLog(node), ends, ends) { Term = Term, IsOwn = true, Committed = Committed }),
        Committed = null,
    };

    /// <summary>The id of this node's own log.</summary>
    public string OwnLog(NodeId node) => Log ?? node.ToString();

    /// <summary>Reads the role of a node; null when the folder has none.</summary>
    /// <exception cref="DataFolderException">The file is damaged, or of a newer version.</exception>
    public static NodeRole? TryRead(ClusterFolder folder)
    {
        if (folder.TryRead(FileName) is not { } text)
        {
            return null;
        }

        try
        {
            NodeRole role = JsonSerializer.Deserialize(text, RoleJson.Default.NodeRole) ?? throw new JsonException("It is empty.");
            return role.FileVersion <= Version ? role : throw new DataFolderException(
                folder.Path, $"{folder.PathOf(FileName)} is of version {role.FileVersion}: start the folder with the newer program that wrote it.");
        }
        catch (JsonException damage)
        {
            throw new DataFolderException(
                folder.Path,
                $"{folder.PathOf(FileName)} is damaged: {damage.Message} Replace this node with an empty data directory; "
                + "a primary with a standby can start without the file.",
                damage);
        }
    }

    /// <summary>Writes the role; after a crash there is this one or the former.</summary>
    public void Write(ClusterFolder folder) =>
        folder.Write(FileName, JsonSerializer.Serialize(this with { FileVersion = Version }, RoleJson.Default.NodeRole) + "\n");
}
