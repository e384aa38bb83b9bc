using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.EndToEnd.Tests.Examples;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>The subscriber's settings, its credentials, and its guide.</summary>
public sealed class MqttConnectionTests
{
    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Guide_WithItsCommands_PrintsItsRows()
    {
        ClientProgram.Require("bash");
        string[] blocks = [.. PrintedCommands.Blocks("docs/using/mqtt.md", "console")];
        await using Broker broker = await Broker.StartAsync(_directory.Path);
        string[] arguments = [.. blocks[0].Replace("mqtt://localhost", broker.Url, StringComparison.Ordinal).Trim().Split(' ').Skip(2)];
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"], [.. arguments.Select(argument => argument.Trim('\''))]);
        await Subscriber.UntilConnectedAsync(server);
        var shell = new GuideShell(_directory.Path, server.Client.BaseAddress!.GetLeftPart(UriPartial.Authority));
        shell.Replacements["mosquitto_pub"] = $"\"{ClientProgram.PathOf("mosquitto_pub")}\" -h 127.0.0.1 -p {broker.Port}";

        await shell.RunAsync(blocks[1]);
        await Subscriber.UntilHandledAsync(server, blocks[1].Count(character => character == '$'));

        (string actual, string printed) = await shell.RunAsync(blocks[2]);
        Assert.That(actual, Is.EqualTo(printed).And.Not.Empty);
    }

    [TestCase("--mqtt-tls-authority cert.pem --mqtt-tls-certificate cert.pem --mqtt-tls-key key.pem --mqtt-password hunter2", null)]
    [TestCase("--mqtt-tls-authority cert.pem --mqtt-tls-certificate cert.pem --mqtt-tls-key key.pem --mqtt-password hunter22", "check Mqtt:Username")]
    [TestCase("--mqtt-password hunter2", "is not trusted")]
    [TestCase("--mqtt-tls-authority cert.pem --mqtt-password hunter2", "needs another Mqtt:TlsCertificate")]
    [TestCase("--mqtt-tls-authority cert.pem --mqtt-tls-certificate cert.pem --mqtt-password hunter2", "or Mqtt:TlsKey")]
    [TestCase("--mqtt-tls-authority absent.pem --mqtt-password hunter2", "absent.pem")]
    public async Task Connect_WithTlsAndCredentials_SucceedsOrSaysWhy(string arguments, string? error)
    {
        ClientProgram.Require("mosquitto_passwd");
        await CreateCertificateAsync();
        await RunAsync("mosquitto_passwd", "-c -b passwords meter hunter2");
        int port = PeerProcess.FreePort();
        await using Broker broker = await Broker.StartAsync(_directory.Path, $"""
            listener {port} 127.0.0.1
            cafile {_directory["cert.pem"]}
            certfile {_directory["cert.pem"]}
            keyfile {_directory["key.pem"]}
            require_certificate true
            password_file {_directory["passwords"]}
            """);
        IEnumerable<string> own = arguments.Split(' ').Select(word => word.EndsWith(".pem", StringComparison.Ordinal) ? _directory[word] : word);

        await using ServerProcess server = await ServerProcess.StartAsync(
            _directory["data"], ["--mqtt-broker", $"mqtts://127.0.0.1:{port}", "--mqtt-topics", "m/#?db=home", "--mqtt-username", "meter", .. own]);

        await (error is null ? Subscriber.UntilConnectedAsync(server) : Subscriber.UntilFailsAsync(server, error));
        await broker.PublishAsync("m/a", Subscriber.Readings(0, 2000));
        await Subscriber.UntilNumberAsync(server, "SELECT count(n) FROM m", error is null ? 2000 : 0);
        string[] pages = await Task.WhenAll(
            from page in (string[])["mqtt", "flags", "config", "settings"] select server.Client.GetStringAsync($"/api/v1/status/{page}"));
        Assert.That(server.Output + string.Concat(pages), Does.Not.Contain("hunter2"));
    }

    [Test]
    public async Task Reconnection_OnAFullDisk_BlamesNeitherTheBrokerNorTls()
    {
        using SmallDisk disk = SmallDisk.TryMount(_directory["data"], mebibytes: 64) ?? throw new IgnoreException("Mounting a small disk needs root.");
        await CreateCertificateAsync();
        (int port, string certificate) = (PeerProcess.FreePort(), _directory["cert.pem"]);
        string listener = $"listener {port} 127.0.0.1\ncertfile {certificate}\nkeyfile {_directory["key.pem"]}";
        await using Broker broker = await Broker.StartAsync(_directory.Path, listener);
        await using ServerProcess server = await Subscriber.StartAsync(
            _directory["data"], $"mqtts://127.0.0.1:{port}", ["m/#?db=home"], "--mqtt-tls-authority", certificate, "--storage-shard-count", "1");

        await Subscriber.FillDiskAsync(server, disk);
        await broker.RestartAsync();

        await Subscriber.UntilFailsAsync(server, "No space left");
        string error = (await Subscriber.StatusAsync(server)).GetProperty("error").ToString();
        Assert.That(error, Does.StartWith("this server cannot record its session: ").And.Not.Contain("Mqtt:Tls"));
        disk.Free();
        await Subscriber.UntilConnectedAsync(server);
    }

    [TestCase("--mqtt-broker mqtt://user:hunter2@127.0.0.1 --mqtt-topics a", "Pass credentials as --mqtt-username")]
    [TestCase("--mqtt-broker mqtt://127.0.0.1", "needs --mqtt-topics")]
    [TestCase("--mqtt-topics a", "needs --mqtt-broker")]
    [TestCase("--mqtt-broker mqtt://127.0.0.1 --mqtt-topics a/#/b", "# the last")]
    [TestCase("--mqtt-broker mqtt://127.0.0.1 --mqtt-topics a --mqtt-tls-authority ca.pem", "mqtts://")]
    public async Task Start_InvalidSettings_SaysWhyWithoutThePassword(string arguments, string reason)
    {
        (int exitCode, string output) = await ServerProcess.RunAsync(["--data-dir", _directory["data"], .. arguments.Split(' ')]);

        Assert.That(exitCode, Is.Not.Zero);
        Assert.That(output, Does.Contain(reason).And.Not.Contain("hunter2"));
    }

    private Task CreateCertificateAsync()
    {
        ClientProgram.Require("openssl");
        return RunAsync("openssl", "req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=broker -addext subjectAltName=IP:127.0.0.1");
    }

    private async Task RunAsync(string program, string arguments)
    {
        (int exitCode, string output) = await ClientProgram.RunAsync(_directory.Path, ClientProgram.PathOf(program), arguments.Split(' '));
        Assert.That(exitCode, Is.Zero, output);
    }
}
