using System.Net;
using System.Text.Json;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Clustering;

/// <summary>The cluster settings of a node's last start, used when it starts without cluster flags. Immutable.</summary>
/// <remarks>The file is <c>cluster/startup.json</c> (authoritative: docs/formats/cluster.md#startup-settings).</remarks>
/// <param name="Listen">The cluster listen address.</param>
/// <param name="Zone">Its zone; empty for none.</param>
/// <param name="IsWitness">True for a witness.</param>
/// <param name="MinCopies">The minimum number of in-sync replicas; null for the default.</param>
/// <param name="Advertise">Its advertise address; null for none.</param>
/// <param name="InitialNodes">How many nodes must have joined its cluster before it serves.</param>
internal sealed record StartupFile(IPEndPoint Listen, string Zone, bool IsWitness, int? MinCopies, DnsEndPoint? Advertise = null, int InitialNodes = 1)
{
    private const int Version = 1;

    /// <summary>Returns the path in a data directory.</summary>
    public static string PathIn(string dataDirectory) => StateFileTable.Startup.PathIn(dataDirectory);

    /// <summary>Reads the file; null if there is none.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="SettingException">The file has a newer version.</exception>
    public static StartupFile? TryRead(IFileSystem files, string dataDirectory)
    {
        string path = PathIn(dataDirectory);
        return files.TryReadWhole(path) is not { } bytes ? null : ClusterFormats.DecodeStartup(bytes, path, root =>
            root.GetProperty("version").GetInt32() is > Version and var version
                ? throw new SettingException($"{path} has unsupported version {version}: use the newer release that wrote it.")
                : new StartupFile(
                    IPEndPoint.Parse(root.GetProperty("listen").GetString() ?? ""),
                    root.GetProperty("zone").GetString() ?? "",
                    root.GetProperty("isWitness").GetBoolean(),
                    root.GetProperty("minCopies").GetInt32() is > 0 and int minCopies ? minCopies : null,
                    root.TryGetProperty("advertise", out JsonElement text) && ClusterOptions.TryParseAdvertise($"{text}", out DnsEndPoint? address)
                        ? address
                        : null,
                    root.TryGetProperty("initialNodes", out JsonElement nodes) ? nodes.GetInt32() : 1));
    }

    /// <summary>Writes the file atomically, unless it is up to date.</summary>
    public void Write(IFileSystem files, string dataDirectory)
    {
        byte[] text = ChecksummedJson.Encode(json =>
        {
            json.WriteNumber("version", Version);
            json.WriteString("listen", Listen.ToString());
            json.WriteString("zone", Zone);
            json.WriteBoolean("isWitness", IsWitness);
            json.WriteNumber("minCopies", MinCopies ?? 0);
            if (Advertise is not null)
            {
                json.WriteString("advertise", Advertise.Port == 0 ? Advertise.Host : $"{Advertise.Host}:{Advertise.Port}");
            }

            if (InitialNodes > 1)
            {
                json.WriteNumber("initialNodes", InitialNodes);
            }
        });
        string path = PathIn(dataDirectory);
        if (!files.FileExists(path) || !files.ReadWhole(path).AsSpan().SequenceEqual(text))
        {
            files.ReplaceListed(path, text);
        }
    }
}
