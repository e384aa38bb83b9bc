using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Tsdb.Testing.Files;

namespace Tsdb.Testing.Processes;

/// <summary>Runs a real Alertmanager on the loopback interface, without clustering.</summary>
public sealed class AlertmanagerProcess : IAsyncDisposable
{
    /// <summary>Why a test is skipped if <see cref="TryStartAsync"/> returns null.</summary>
    public const string Missing = "Alertmanager was not found: run tests/get-clients.sh.";

    private const string DebianTemplates = "/usr/share/prometheus/alertmanager";

    private readonly TemporaryDirectory _directory;

    private AlertmanagerProcess(TemporaryDirectory directory, PeerProcess peer) => (_directory, Peer) = (directory, peer);

    /// <summary>The process.</summary>
    public PeerProcess Peer { get; }

    /// <summary>Its base URL.</summary>
    public Uri Url => Peer.Client.BaseAddress!;

    /// <summary>Starts it and waits until it is ready; null if the program is not found.</summary>
    /// <param name="config">Its configuration; by default without receivers.</param>
    public static async Task<AlertmanagerProcess?> TryStartAsync(string config = "route: {receiver: none}\nreceivers: [{name: none}]\n")
    {
        if (!PeerProcess.TryFind("prometheus-alertmanager", out string? program) && !PeerProcess.TryFind("alertmanager", out program))
        {
            return null;
        }

        var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["config.yml"], config);
        int port = PeerProcess.FreePort();
        return new AlertmanagerProcess(directory, await PeerProcess.StartInAsync(
            directory.Path, Relocate(program, directory), port, "/-/ready",
            "--config.file=config.yml", "--storage.path=data", $"--web.listen-address=127.0.0.1:{port}", "--cluster.listen-address="));
    }

    /// <summary>Returns the alerts that are not resolved, as its API lists them.</summary>
    public async Task<JsonElement[]> AlertsAsync() =>
        [.. JsonElement.Parse(await Peer.Client.GetStringAsync("/api/v2/alerts")).EnumerateArray()];

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Peer.DisposeAsync();
        _directory.Dispose();
    }

    // Debian's build reads its templates from a system directory, and has no flag for it. If the package is only unpacked, a temporary copy of the program
    // gets a path of the same length that means its working directory.
    private static string Relocate(string program, TemporaryDirectory directory)
    {
        string unpacked = Path.GetFullPath(Path.Combine(program, "../../share/prometheus/alertmanager"));
        if (Directory.Exists(DebianTemplates) || !Directory.Exists(unpacked))
        {
            return program;
        }

        foreach (string template in Directory.GetFiles(unpacked, "*.tmpl"))
        {
            File.Copy(template, directory[Path.GetFileName(template)]);
        }

        byte[] bytes = File.ReadAllBytes(program);
        byte[] path = Encoding.ASCII.GetBytes(DebianTemplates);
        for (Span<byte> rest = bytes; rest.IndexOf(path) is >= 0 and int at; rest = rest[at..])
        {
            Encoding.ASCII.GetBytes(".".PadRight(path.Length, '/')).CopyTo(rest[at..]);
        }

        // Another process writes the executable. A child of this one could inherit the open file, and starting it would then fail as "Text file busy".
        File.WriteAllBytes(directory["patched"], bytes);
        using var install = Process.Start("install", [directory["patched"], directory["alertmanager"]]);
        install.WaitForExit();
        return directory["alertmanager"];
    }
}
