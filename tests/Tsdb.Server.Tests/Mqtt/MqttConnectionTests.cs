using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Tsdb.Testing.Mqtt;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>The subscriber's settings, credentials and transports.</summary>
public sealed class MqttConnectionTests : MqttFixture
{
    [TestCase("--mqtt-tls-authority cert.pem --mqtt-tls-certificate cert.pem --mqtt-tls-key key.pem --mqtt-password hunter2", null)]
    [TestCase("--mqtt-tls-authority cert.pem --mqtt-tls-certificate cert.pem --mqtt-tls-key key.pem --mqtt-password hunter22", "check Mqtt:Username")]
    [TestCase("--mqtt-tls-authority cert.pem --mqtt-tls-server-name other.example --mqtt-password hunter2", "is not valid for other.example")]
    [TestCase("--mqtt-password hunter2", "is not trusted")]
    [TestCase("--mqtt-tls-authority cert.pem --mqtt-password hunter2", "needs another Mqtt:TlsCertificate")]
    [TestCase("--mqtt-tls-authority cert.pem --mqtt-tls-certificate cert.pem --mqtt-password hunter2", "or Mqtt:TlsKey")]
    [TestCase("--mqtt-tls-authority absent.pem --mqtt-password hunter2", "absent.pem")]
    public async Task Connect_WithTlsAndCredentials_SucceedsOrSaysWhy(string arguments, string? error)
    {
        using X509Certificate2 certificate = CreateCertificate();
        string program = PeerProcess.TryFind("mosquitto_passwd", out string? path) ? path : throw new IgnoreException(Broker.Missing);
        using var passwords = Process.Start(program, ["-c", "-b", Files["passwords"], "meter", "hunter2"]);
        await passwords.WaitForExitAsync();
        int port = PeerProcess.FreePort();
        await using Broker broker = await StartBrokerAsync($"""
            listener {port} 127.0.0.1
            cafile {Files["cert.pem"]}
            certfile {Files["cert.pem"]}
            keyfile {Files["key.pem"]}
            require_certificate true
            password_file {Files["passwords"]}
            """);
        IEnumerable<string> own = arguments.Split(' ').Select(word => word.EndsWith(".pem", StringComparison.Ordinal) ? Files[word] : word);

        await using RunningServer server = await StartAsync($"mqtts://127.0.0.1:{port}", ["m/#?db=home"], ["--mqtt-username", "meter", .. own]);

        await (error is null ? Subscriber.UntilConnectedAsync(server) : Subscriber.UntilFailsAsync(server, error));
        await broker.PublishAsync("m/a", Subscriber.Readings(0, 2000));
        await Subscriber.UntilNumberAsync(server, "SELECT count(n) FROM m", error is null ? 2000 : 0);
        string[] pages = await Task.WhenAll(
            from page in (string[])["mqtt", "flags", "config", "settings"] select server.Client.GetStringAsync($"/api/v1/status/{page}"));
        Assert.That(server.Output + string.Concat(pages), Does.Not.Contain("hunter2"));
    }

    [TestCase("ws://127.0.0.1:{0}/mqtt", null)]
    [TestCase("wss://localhost:{0}/mqtt", null)]
    [TestCase("ws://127.0.0.1:{0}", "the URL's path")]
    public async Task Connect_OverAWebSocket_SucceedsOrSaysWhy(string url, string? error)
    {
        using X509Certificate2? certificate = url.StartsWith("wss", StringComparison.Ordinal) ? CreateCertificate() : null;
        await using Broker broker = await StartBrokerAsync();
        await using WebApplication bridge = await WebSocketBridge.StartAsync(broker.Port, certificate);
        string[] tls = certificate is null ? [] : ["--mqtt-tls-authority", Files["cert.pem"], "--mqtt-tls-server-name", "broker.example"];

        await using RunningServer server = await StartAsync(string.Format(null, url, new Uri(bridge.Urls.Single()).Port), [Topic], tls);

        await (error is null ? Subscriber.UntilConnectedAsync(server) : Subscriber.UntilFailsAsync(server, error));
        await broker.PublishAsync("m/a", Subscriber.Readings(0, 2000));
        await Subscriber.UntilHandledAsync(server, error is null ? 2000 : 0);
        Assert.That(await Subscriber.NumberAsync(server, CountAll), Is.EqualTo(error is null ? 2000 : 0));
    }

    [TestCase("--mqtt-broker wss://127.0.0.1/mqtt?key=hunter2 --mqtt-topics a", "Pass credentials as --mqtt-username")]
    [TestCase("--mqtt-broker mqtt://127.0.0.1 --mqtt-topics a?ignore=true", "a pattern that is not ignored")]
    [TestCase("--mqtt-broker mqtt://user:hunter2@127.0.0.1 --mqtt-topics a", "Pass credentials as --mqtt-username")]
    [TestCase("--mqtt-broker mqtt://127.0.0.1", "needs --mqtt-topics")]
    [TestCase("--mqtt-topics a", "needs --mqtt-broker")]
    [TestCase("--mqtt-broker mqtt://127.0.0.1 --mqtt-topics a/#/b", "# the last")]
    [TestCase("--mqtt-broker mqtt://127.0.0.1 --mqtt-topics a --mqtt-tls-authority ca.pem", "mqtts://")]
    public async Task Start_InvalidSettings_SaysWhyWithoutThePassword(string arguments, string reason)
    {
        string output = await RunningServer.RefusalOfAsync(["--data-dir", Files["data"], .. arguments.Split(' ')]);

        Assert.That(output, Does.Contain(reason).And.Not.Contain("hunter2"));
    }

    // Also writes it to cert.pem and key.pem.
    private X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=broker", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        names.AddDnsName("broker.example");
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        File.WriteAllText(Files["cert.pem"], certificate.ExportCertificatePem());
        File.WriteAllText(Files["key.pem"], key.ExportPkcs8PrivateKeyPem());
        return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
    }
}
