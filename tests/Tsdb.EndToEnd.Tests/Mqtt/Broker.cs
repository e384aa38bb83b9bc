using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using MQTTnet;
using MQTTnet.Formatter;
using MQTTnet.Protocol;
using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>Mosquitto or Aedes on loopback, and Mosquitto's publisher.</summary>
internal sealed class Broker(string directory, string configuration) : IAsyncDisposable
{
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

    /// <summary>Starts a broker with an unlimited queue, and further lines of configuration.</summary>
    public static async Task<Broker> StartAsync(string directory, string configuration = "")
    {
        ClientProgram.Require("mosquitto", "mosquitto_pub");
        var broker = new Broker(directory, configuration);
        await broker.RestartAsync();
        return broker;
    }

    /// <summary>Starts Aedes, which speaks only MQTT 3.1.1.</summary>
    public static async Task<Broker> StartAedesAsync(string directory, int backlogStallSeconds = 0, bool isStrict = false, int replayDelaySeconds = 0)
    {
        ClientProgram.Require("node", "npm", "mosquitto_pub");
        await ClientProgram.InstallNodeAsync("AedesNode", directory);
        var broker = new Broker(directory, "");
        await broker.LaunchAsync(
            "node", Path.Combine(directory, "program.mjs"), $"{broker.Port}", $"{backlogStallSeconds}", isStrict ? "1" : "0", $"{replayDelaySeconds}");
        return broker;
    }

    /// <summary>Starts Mosquitto, or kills and restarts it. It keeps only the sessions that it has <see cref="SaveAsync">saved</see>.</summary>
    public async Task RestartAsync()
    {
        await DisposeAsync();
        string file = Path.Combine(directory, "mosquitto.conf");
        string global = $"user {Environment.UserName}\nmax_queued_messages 0";
        await File.WriteAllTextAsync(file, $"{global}\nlistener {Port} 127.0.0.1\nallow_anonymous true\n{configuration}\n");
        await LaunchAsync("mosquitto", "-c", file);
    }

    /// <summary>Makes Mosquitto write its database, if it has <c>persistence</c>.</summary>
    public async Task SaveAsync()
    {
        string file = Path.Combine(directory, "mosquitto.db");
        File.Delete(file);
        await ClientProgram.RunAsync(directory, ClientProgram.PathOf("bash"), ["-c", $"kill -USR1 {_process!.Id}"]);
        await Eventually.HoldsAsync(() => Task.FromResult(File.Exists(file)), Eventually.MaxWait, () => Output);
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

    /// <summary>Publishes a retained message to each of the topics <c>m/d0</c> and following, on one connection, which <c>mosquitto_pub</c> cannot.</summary>
    public async Task RetainAsync(int topics)
    {
        using IMqttClient client = new MqttClientFactory().CreateMqttClient();
        await client.ConnectAsync(new MqttClientOptionsBuilder().WithTcpServer("127.0.0.1", Port).WithProtocolVersion(MqttProtocolVersion.V311).Build());
        for (int i = 0; i < topics; i++)
        {
            await client.PublishStringAsync($"m/d{i}", "{\"n\":1}", MqttQualityOfServiceLevel.AtLeastOnce, retain: true);
        }
    }

    /// <summary>Adds a filter to the session of an absent client, in MQTT 5.</summary>
    public async Task AddFilterAsync(string clientId, string filter)
    {
        using IMqttClient client = new MqttClientFactory().CreateMqttClient();
        MqttClientOptionsBuilder options = new MqttClientOptionsBuilder().WithTcpServer("127.0.0.1", Port).WithClientId(clientId);
        await client.ConnectAsync(options.WithCleanStart(false).WithSessionExpiryInterval(uint.MaxValue).Build());
        await client.SubscribeAsync(filter, MqttQualityOfServiceLevel.AtLeastOnce);
    }

    /// <summary>Removes a filter from the session of an absent client, and leaves its backlog.</summary>
    public async Task RemoveFilterAsync(string clientId, string filter)
    {
        using IMqttClient client = new MqttClientFactory().CreateMqttClient();
        client.ApplicationMessageReceivedAsync += received =>
        {
            received.AutoAcknowledge = false;
            return Task.CompletedTask;
        };
        MqttClientOptionsBuilder options = new MqttClientOptionsBuilder().WithTcpServer("127.0.0.1", Port).WithClientId(clientId);
        await client.ConnectAsync(options.WithProtocolVersion(MqttProtocolVersion.V311).WithCleanSession(false).Build());
        await client.UnsubscribeAsync(filter);
    }

    /// <summary>Ends the session of an absent client, as its expiry does.</summary>
    public async Task EndSessionAsync(string clientId)
    {
        using IMqttClient client = new MqttClientFactory().CreateMqttClient();
        await client.ConnectAsync(new MqttClientOptionsBuilder().WithTcpServer("127.0.0.1", Port).WithClientId(clientId).WithCleanStart().Build());
        await client.DisconnectAsync();
    }

    public async ValueTask DisposeAsync()
    {
        using Process? running = _process;
        _process = null;
        running?.Kill();
        await (running?.WaitForExitAsync() ?? Task.CompletedTask);
    }

    private async Task LaunchAsync(string program, params string[] arguments)
    {
        _process = Process.Start(new ProcessStartInfo(ClientProgram.PathOf(program), arguments) { RedirectStandardError = true })!;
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

    private async Task RunPublisherAsync(byte[] input, params string[] arguments)
    {
        string[] address = ["-h", "127.0.0.1", "-p", $"{Port}"];
        var start = new ProcessStartInfo(ClientProgram.PathOf("mosquitto_pub"), [.. address, .. arguments]) { RedirectStandardInput = true };
        using Process publisher = Process.Start(start)!;
        await publisher.StandardInput.BaseStream.WriteAsync(input);
        publisher.StandardInput.Close();
        await publisher.WaitForExitAsync().WaitAsync(Eventually.MaxWait);
        Assert.That(publisher.ExitCode, Is.Zero, Output);
    }

    private async Task<bool> IsListeningAsync()
    {
        Assert.That(_process!.HasExited, Is.False, Output);
        using var client = new TcpClient();
        Task connecting = client.ConnectAsync("127.0.0.1", Port);
        await connecting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return connecting.IsCompletedSuccessfully;
    }
}
