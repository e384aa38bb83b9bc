using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tsdb.AspNetCore.Configuration;
using Tsdb.Model.Files;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Clustering;

/// <summary>The cluster settings of a node's last start, used when it starts without cluster flags. Immutable.</summary>
/// <remarks>The file is <c>cluster/startup.json</c> (authoritative: docs/formats.md#startup-settings).</remarks>
/// <param name="Listen">The cluster listen address.</param>
/// <param name="Zone">Its zone; empty for none.</param>
/// <param name="IsWitness">True for a witness.</param>
/// <param name="MinCopies">The minimum number of in-sync replicas; null for the default.</param>
internal sealed record StartupFile(IPEndPoint Listen, string Zone, bool IsWitness, int? MinCopies)
{
    private const int Version = 1;

    /// <summary>Returns the path in a data directory.</summary>
    public static string PathIn(string dataDirectory) => Path.Combine(dataDirectory, "cluster", "startup.json");

    /// <summary>Reads the file; null if there is none.</summary>
    /// <exception cref="SettingException">The file is corrupt or has a newer version.</exception>
    public static StartupFile? TryRead(IFileSystem files, string dataDirectory)
    {
        string path = PathIn(dataDirectory);
        if (!files.FileExists(path))
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(files.ReadWhole(path));
            JsonElement root = document.RootElement;
            int version = root.GetProperty("version").GetInt32();
            return version > Version
                ? throw new SettingException($"{path} has unsupported version {version}: use the newer release that wrote it.")
                : new StartupFile(
                    IPEndPoint.Parse(root.GetProperty("listen").GetString() ?? ""),
                    root.GetProperty("zone").GetString() ?? "",
                    root.GetProperty("isWitness").GetBoolean(),
                    root.GetProperty("minCopies").GetInt32() is > 0 and int minCopies ? minCopies : null);
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new SettingException($"{path} is corrupt. Delete it, and start the server once with {Settings.ClusterListen.Option}.");
        }
    }

    /// <summary>Writes the file atomically, unless it is up to date.</summary>
    public void Write(IFileSystem files, string dataDirectory)
    {
        var root = new JsonObject
        {
            ["version"] = Version,
            ["listen"] = Listen.ToString(),
            ["zone"] = Zone,
            ["isWitness"] = IsWitness,
            ["minCopies"] = MinCopies ?? 0,
        };
        byte[] text = System.Text.Encoding.UTF8.GetBytes(root.ToJsonString() + "\n");
        string path = PathIn(dataDirectory);
        if (!files.FileExists(path) || !files.ReadWhole(path).AsSpan().SequenceEqual(text))
        {
            files.Replace(path, text);
        }
    }
}
