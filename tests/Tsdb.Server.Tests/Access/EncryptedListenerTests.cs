using System.Net;
using System.Net.Security;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Server.Configuration;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Access;

public sealed class EncryptedListenerTests
{
    [Test]
    public async Task Listen_Https_TakesTheCertificateOfPemFiles()
    {
        using var folder = new TemporaryDirectory();
        using X509Certificate2 certificate = Write(folder["server.pem"]);
        await using RunningServer server = await RunningServer.StartAsync(("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", folder["server.pem"]));
        string? shown = null;
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, peer, _, errors) =>
        {
            shown = (peer as X509Certificate2)?.Thumbprint;
            return errors == SslPolicyErrors.RemoteCertificateChainErrors; // the host name matches
        };
        using var client = new HttpClient(handler) { BaseAddress = server.Client.BaseAddress };

        Assert.That(await client.GetStringAsync("/-/ready"), Does.Contain("ready"));
        Assert.That(shown, Is.EqualTo(certificate.Thumbprint));
    }

    [Test]
    public async Task Listen_Https_HasWebSocketsOverHttp2AsBrowsersOpenThem()
    {
        using var folder = new TemporaryDirectory();
        using X509Certificate2 certificate = Write(folder["server.pem"]);
        await using RunningServer server = await RunningServer.StartAsync(("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", folder["server.pem"]));
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, errors) => errors == SslPolicyErrors.RemoteCertificateChainErrors;
        using var client = new HttpClient(handler);
        using var socket = new ClientWebSocket { Options = { HttpVersion = HttpVersion.Version20, HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact } };
        await socket.ConnectAsync(new Uri($"wss://{server.Client.BaseAddress!.Authority}/api/v1/stream?query=6*7"), client, default);
        using var message = new StreamReader(WebSocketStream.CreateReadableMessageStream(socket));
        Assert.That(await message.ReadToEndAsync(), Does.EndWith("\"42\"]}}"));
    }

    [Test]
    public async Task Listen_FilesChange_TakesTheNewCertificate()
    {
        using var folder = new TemporaryDirectory();
        using X509Certificate2 old = Write(folder["server.pem"]);
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using RunningServer server = await RunningServer.StartAsync(
            services => services.AddSingleton<TimeProvider>(time), ("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", folder["server.pem"]));

        using X509Certificate2 renewed = Write(folder["server.pem"]);
        time.Advance(TimeSpan.FromSeconds(11));

        using var handler = new SocketsHttpHandler { SslOptions = { RemoteCertificateValidationCallback = (_, shown, _, _) => renewed.Equals(shown) } };
        using var client = new HttpClient(handler) { BaseAddress = server.Client.BaseAddress };
        Assert.That(await client.GetStringAsync("/-/healthy"), Does.Contain("healthy"));
    }

    [Test]
    public async Task Listen_HttpsForOpenTelemetryAlone_EncryptsBothItsPorts()
    {
        using var folder = new TemporaryDirectory();
        using X509Certificate2 certificate = Write(folder["server.pem"]);
        await using RunningServer server = await RunningServer.StartAsync(
            ("Otlp:Listen", "https://127.0.0.1:0"), ("Tls:Certificate", folder["server.pem"]));
        foreach ((string? address, Version version) in new[] { (server.GrpcAddress, HttpVersion.Version20), (server.OtlpHttpAddress, HttpVersion.Version11) })
        {
            using var handler = new SocketsHttpHandler();
            handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, errors) => errors == SslPolicyErrors.RemoteCertificateChainErrors;
            using var client = new HttpClient(handler) { DefaultRequestVersion = version, DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };
            using HttpResponseMessage answer = await client.GetAsync(address);
            Assert.That((address![..6], answer.Version), Is.EqualTo(("https:", version)));
        }
    }

    [Test]
    public async Task Listen_ClientAuthority_ServesOnlyClientsItVouchesFor()
    {
        using var folder = new TemporaryDirectory();
        using X509Certificate2 own = Write(folder["server.pem"]);
        using X509Certificate2 known = Write(folder["client.pem"]);
        using X509Certificate2 other = Write(folder["other.pem"]);
        await using RunningServer server = await RunningServer.StartAsync(
            ("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", folder["server.pem"]), ("Tls:ClientAuthority", folder["client.pem"]));

        Assert.That(await AskAsync(server, X509Certificate2.CreateFromPemFile(folder["client.pem"])), Does.Contain("ready"));
        Assert.That(() => AskAsync(server, X509Certificate2.CreateFromPemFile(folder["other.pem"])), Throws.TypeOf<HttpRequestException>());
        Assert.That(() => AskAsync(server, certificate: null), Throws.TypeOf<HttpRequestException>());
    }

    [Test]
    public void Listen_ClientAuthorityWithoutCertificates_SaysSo()
    {
        using var folder = new TemporaryDirectory();
        using X509Certificate2 own = Write(folder["server.pem"]);
        File.WriteAllText(folder["empty.pem"], "");

        Assert.That(
            () => RunningServer.StartAsync(
                ("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", folder["server.pem"]), ("Tls:ClientAuthority", folder["empty.pem"])),
            Throws.TypeOf<SettingException>().With.Message.Contains("empty.pem"));
    }

    [Test]
    public void Listen_HttpsWithoutCertificate_SaysWhatIsMissing() =>
        Assert.That(
            () => RunningServer.StartAsync(("Listen", "https://127.0.0.1:0")),
            Throws.TypeOf<SettingException>().With.Message.Contains("--tls-certificate"));

    private static async Task<string> AskAsync(RunningServer server, X509Certificate2? certificate)
    {
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.RemoteCertificateValidationCallback = static (_, _, _, errors) => errors == SslPolicyErrors.RemoteCertificateChainErrors;
        handler.SslOptions.ClientCertificates = certificate is null ? null : [certificate];
        using var client = new HttpClient(handler) { BaseAddress = server.Client.BaseAddress };
        return await client.GetStringAsync("/-/ready");
    }

    private static X509Certificate2 Write(string path)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(System.Net.IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(path, certificate.ExportCertificatePem() + "\n" + key.ExportPkcs8PrivateKeyPem() + "\n");
        return certificate;
    }
}
