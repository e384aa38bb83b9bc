using System.Formats.Tar;
using System.IO.Compression;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Released;

/// <summary>The data directory of a released server after a kill, with a record of its access tokens and responses.</summary>
/// <param name="Version">The release; the name of a directory next to this file.</param>
/// <param name="Role"><c>single</c>, <c>member</c> for the only member, <see cref="Backup"/>, or a layout of <see cref="ReleasedNodes"/>.</param>
public sealed record ReleasedServer(string Version, string Role)
{
    /// <summary>The role of a backup of the single server, recorded since 0.3.0.</summary>
    internal const string Backup = "backup";

    /// <summary>The name of a token that was last used before a clean shutdown, recorded since 0.7.0.</summary>
    internal const string IdleToken = "idle";

    /// <summary>The roles in which each release is recorded.</summary>
    public static IReadOnlyList<string> Roles { get; } = ["single", "member"];

    /// <summary>All recorded releases, in every role.</summary>
    public static IEnumerable<ReleasedServer> All =>
        from path in Directory.GetDirectories(Source)
        from archive in Directory.GetFiles(path, "*.tar.gz")
        let role = Path.GetFileName(archive).Split('.')[0]
        where role == Backup || Roles.Contains(role)
        select new ReleasedServer(Path.GetFileName(path), role);

    /// <summary>The command-line tool of this build.</summary>
    internal static string Tool => RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll");

    /// <summary>The JSON file with <c>tokens</c> by name, and <c>responses</c> by <c>TOKEN-NAME PATH</c>.</summary>
    internal string RecordPath => Path.Combine(Source, Version, Role == Backup ? "single.json" : $"{Role}.json");

    internal static string Source => Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.EndToEnd.Tests", "Released");

    private string ArchivePath => Path.Combine(Source, Version, $"{Role}.tar.gz");

    /// <summary>Sends a request; <paramref name="request"/> is the method and the path.</summary>
    internal static async Task<(int Status, JsonNode? Body)> SendAsync(ServerProcess server, string? token, string request, HttpContent? content = null)
    {
        using var message = new HttpRequestMessage(new HttpMethod(request.Split(' ')[0]), request.Split(' ', 2)[1]) { Content = content };
        message.Headers.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        using HttpResponseMessage response = await server.Client.SendAsync(message);
        string body = await response.Content.ReadAsStringAsync();
        bool isJson = response.Content.Headers.ContentType?.MediaType == "application/json";
        return ((int)response.StatusCode, body.Length == 0 ? null : isJson ? JsonNode.Parse(body) : JsonValue.Create(body));
    }

    /// <summary>Returns true if this is the given release or a later one.</summary>
    internal bool IsAtLeast(string version) => System.Version.Parse(Version) >= System.Version.Parse(version);

    /// <summary>Starts a server in this role.</summary>
    internal Task<ServerProcess> StartAsync(string dataDirectory) => ServerProcess.StartAsync(
        dataDirectory,
        [
            "--storage-wal-segment-bytes", "1MiB", "--rules-api", "true",
            .. Role == "member" ? ["--cluster-init", "--cluster-listen", NewAddress()] : (string[])[],
            .. Directory.Exists(dataDirectory) ? (string[])[] : ["--cluster-initial-nodes=1"], // a released cluster of one must serve without it
        ]);

    /// <summary>Extracts the data directory.</summary>
    internal void Unpack(string dataDirectory)
    {
        using var tar = new GZipStream(File.OpenRead(ArchivePath), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(tar, Directory.CreateDirectory(dataDirectory).FullName, overwriteFiles: false);
    }

    /// <summary>Archives a data directory.</summary>
    internal void Pack(string dataDirectory)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(ArchivePath)!);
        using var tar = new GZipStream(File.Create(ArchivePath), CompressionLevel.SmallestSize);
        TarFile.CreateFromDirectory(dataDirectory, tar, includeBaseDirectory: false);
    }

    private static string NewAddress() => $"127.0.0.1:{PeerProcess.FreePortPair()}";
}
