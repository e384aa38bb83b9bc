using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Tsdb.Testing.Processes;

namespace Tsdb.Testing.Mqtt;

/// <summary>Mosquitto or Aedes on loopback, and Mosquitto's publisher.</summary>
public sealed class Broker(string directory, string configuration = "") : IAsyncDisposable
{
    /// <summary>The reason to skip a test when <see cref="TryStartAsync"/> returns null.</summary>
    public const string Missing = "mosquitto and mosquitto_pub: not found. See tests/README.md for how to install them.";

    private readonly StringBuilder _output = new();
    private Process? _process;

    /// <summary>The port for anonymous clients.</summary>
    public int Port { get; } = PeerProcess.FreePort();

    public string Url => $"mqtt://127.0.0.1:{Port}";

    public string Output
    {
        get
        {
            lock (_output)
            {
                return _output.ToString();
            }
        }
    }

    /// <summary>Starts Mosquitto with an unlimited queue, and further lines of configuration. Returns null if it is not installed.</summary>
    public static async Task<Broker?> TryStartAsync(string directory, string configuration = "")
    {
        if (!PeerProcess.TryFind("mosquitto", out _) || !PeerProcess.TryFind("mosquitto_pub", out _))
        {
            return null;
        }

        var broker = new Broker(directory, configuration);
        await broker.RestartAsync();
        return broker;
    }

    /// <summary>Starts Mosquitto, or kills and restarts it, which loses its sessions.</summary>
    public async Task RestartAsync()
    {
        await DisposeAsync();
        string file = Path.Combine(directory, "mosquitto.conf");
        string global = $"user {Environment.UserName}\nmax_queued_messages 0";
        await File.WriteAllTextAsync(file, $"{global}\nlistener {Port} 127.0.0.1\nallow_anonymous true\n{configuration}\n");
        await LaunchAsync("mosquitto", "-c", file);
    }

    /// <summary>Publishes each line as a message, and returns once the broker has them.</summary>
    public async Task PublishAsync(string topic, IEnumerable<string> messages, int qos = 1, bool retains = false)
    {
        foreach (string[] part in messages.Chunk(10_000)) // mosquitto_pub ends early once its packet IDs wrap around
        {
            byte[] lines = System.Text.Encoding.UTF8.GetBytes(string.Concat(part.Select(message => message + "\n")));
            await RunPublisherAsync(lines, ["-t", topic, "-q", $"{qos}", "-l", .. retains ? ["-r"] : Array.Empty<string>()]);
        }
    }

    public Task PublishAsync(string topic, byte[] message, params string[] options) => RunPublisherAsync(message, ["-t", topic, "-q", "1", "-s", .. options]);

    /// <summary>Starts a broker that listens on <see cref="Port"/>.</summary>
    public async Task LaunchAsync(string program, params string[] arguments)
    {
        _process = Process.Start(new ProcessStartInfo(PathOf(program), arguments) { RedirectStandardError = true })!;
        _process.ErrorDataReceived += (_, line) =>
        {
            lock (_output)
            {
                _output.AppendLine(line.Data);
            }
        };
        _process.BeginErrorReadLine();
        await Eventually.HoldsAsync(IsListeningAsync, Eventually.MaxWait, () => Output);
    }

    public async ValueTask DisposeAsync()
    {
        using Process? running = _process;
        _process = null;
        running?.Kill();
        await (running?.WaitForExitAsync() ?? Task.CompletedTask);
    }

    private static string PathOf(string name) => PeerProcess.TryFind(name, out string? path) ? path : throw new FileNotFoundException(name);

    private async Task RunPublisherAsync(byte[] input, params string[] arguments)
    {
        string[] address = ["-h", "127.0.0.1", "-p", $"{Port}"];
        var start = new ProcessStartInfo(PathOf("mosquitto_pub"), [.. address, .. arguments]) { RedirectStandardInput = true };
        using Process publisher = Process.Start(start)!;
        await publisher.StandardInput.BaseStream.WriteAsync(input);
        publisher.StandardInput.Close();
        await publisher.WaitForExitAsync().WaitAsync(Eventually.MaxWait);
        if (publisher.ExitCode != 0)
        {
            throw new IOException($"mosquitto_pub has failed: {Output}");
        }
    }

    private async Task<bool> IsListeningAsync()
    {
        if (_process!.HasExited)
        {
            throw new IOException($"The broker has exited: {Output}");
        }

        using var client = new TcpClient();
        Task connecting = client.ConnectAsync("127.0.0.1", Port);
        await connecting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return connecting.IsCompletedSuccessfully;
    }
}
