using System.Net;
using System.Net.Security;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Embedded.Configuration;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Access;

public sealed class TlsListenerTests
{
    [Test]
    public async Task Listen_Https_LoadsCertificateFromPemFile()
    {
        using var directory = new TemporaryDirectory();
        using X509Certificate2 certificate = Write(directory["server.pem"]);
        await using RunningServer server = await RunningServer.StartAsync(("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", directory["server.pem"]));
        string? presented = null;
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, peer, _, errors) =>
        {
            presented = (peer as X509Certificate2)?.Thumbprint;
            return errors == SslPolicyErrors.RemoteCertificateChainErrors; // the host name matches
        };
        using var client = new HttpClient(handler) { BaseAddress = server.Client.BaseAddress };

        Assert.That(await client.GetStringAsync("/-/ready"), Does.Contain("ready"));
        Assert.That(presented, Is.EqualTo(certificate.Thumbprint));
    }

    [Test]
    public async Task Listen_Https_RejectsCleartextHttp2()
    {
        using var directory = new TemporaryDirectory();
        using X509Certificate2 certificate = Write(directory["server.pem"]);
        await using RunningServer server = await RunningServer.StartAsync(("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", directory["server.pem"]));
        using var client = new HttpClient { DefaultRequestVersion = HttpVersion.Version20, DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };

        await Assert.ThatAsync(() => client.GetAsync($"http://{server.Client.BaseAddress!.Authority}/ping"), Throws.InstanceOf<HttpRequestException>());
    }

    [Test]
    public async Task Listen_Https_SupportsWebSocketsOverHttp2()
    {
        using var directory = new TemporaryDirectory();
        using X509Certificate2 certificate = Write(directory["server.pem"]);
        await using RunningServer server = await RunningServer.StartAsync(("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", directory["server.pem"]));
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, errors) => errors == SslPolicyErrors.RemoteCertificateChainErrors;
        using var client = new HttpClient(handler);
        using var socket = new ClientWebSocket { Options = { HttpVersion = HttpVersion.Version20, HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact } };
        await socket.ConnectAsync(new Uri($"wss://{server.Client.BaseAddress!.Authority}/api/v1/stream?query=6*7"), client, default);
        using var message = new StreamReader(WebSocketStream.CreateReadableMessageStream(socket));
        Assert.That(await message.ReadToEndAsync(), Does.EndWith("\"42\"]}}"));
    }

    [TestCase(false)]
    [TestCase(true, ExcludePlatform = "Win")]
    public async Task Listen_CertificateFileChanges_ReloadsCertificate(bool isLinked)
    {
        using var directory = new TemporaryDirectory();
        using X509Certificate2 old = Write(directory["server.pem"]);
        string path = isLinked ? File.CreateSymbolicLink(directory["link.pem"], "server.pem").FullName : directory["server.pem"];
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using RunningServer server = await RunningServer.StartAsync(
            services => services.AddSingleton<TimeProvider>(time), ("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", path));

        using X509Certificate2 renewed = Write(directory["server.pem"]);
        time.Advance(TimeSpan.FromSeconds(11));

        using var handler = new SocketsHttpHandler { SslOptions = { RemoteCertificateValidationCallback = (_, presented, _, _) => renewed.Equals(presented) } };
        using var client = new HttpClient(handler) { BaseAddress = server.Client.BaseAddress };
        Assert.That(await client.GetStringAsync("/-/healthy"), Does.Contain("healthy"));
    }

    [Test]
    public async Task Listen_HttpsForOtlpOnly_UsesTlsOnBothOtlpPorts()
    {
        using var directory = new TemporaryDirectory();
        using X509Certificate2 certificate = Write(directory["server.pem"]);
        await using RunningServer server = await RunningServer.StartAsync(
            ("Otlp:Listen", "https://127.0.0.1:0"), ("Tls:Certificate", directory["server.pem"]));
        foreach ((string? address, Version version) in new[] { (server.GrpcAddress, HttpVersion.Version20), (server.OtlpHttpAddress, HttpVersion.Version11) })
        {
            using var handler = new SocketsHttpHandler();
            handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, errors) => errors == SslPolicyErrors.RemoteCertificateChainErrors;
            using var client = new HttpClient(handler) { DefaultRequestVersion = version, DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };
            using HttpResponseMessage response = await client.GetAsync(address);
            Assert.That((address![..6], response.Version), Is.EqualTo(("https:", version)));
        }
    }

    [Test]
    public async Task Listen_ClientCa_RequiresTrustedClientCertificate()
    {
        using var directory = new TemporaryDirectory();
        using X509Certificate2 serverCertificate = Write(directory["server.pem"]);
        using X509Certificate2 trusted = Write(directory["client.pem"]);
        using X509Certificate2 other = Write(directory["other.pem"]);
        await using RunningServer server = await RunningServer.StartAsync(
            ("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", directory["server.pem"]), ("Tls:ClientAuthority", directory["client.pem"]));

        Assert.That(await GetReadyAsync(server, X509Certificate2.CreateFromPemFile(directory["client.pem"])), Does.Contain("ready"));
        Assert.That(() => GetReadyAsync(server, X509Certificate2.CreateFromPemFile(directory["other.pem"])), Throws.TypeOf<HttpRequestException>());
        Assert.That(() => GetReadyAsync(server, certificate: null), Throws.TypeOf<HttpRequestException>());
    }

    [Test]
    public void Listen_ClientCaFileIsEmpty_ErrorNamesFile()
    {
        using var directory = new TemporaryDirectory();
        using X509Certificate2 serverCertificate = Write(directory["server.pem"]);
        File.WriteAllText(directory["empty.pem"], "");

        Assert.That(
            () => RunningServer.StartAsync(
                ("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", directory["server.pem"]), ("Tls:ClientAuthority", directory["empty.pem"])),
            Throws.TypeOf<SettingException>().With.Message.Contains("empty.pem"));
    }

    [Test]
    public void Listen_KeyOfAnotherCertificate_ErrorNamesFile()
    {
        using var directory = new TemporaryDirectory();
        using X509Certificate2 own = Write(directory["server.pem"]);
        using X509Certificate2 other = Write(directory["other.pem"]);

        Assert.That(
            () => RunningServer.StartAsync(
                ("Listen", "https://127.0.0.1:0"), ("Tls:Certificate", directory["server.pem"]), ("Tls:Key", directory["other.pem"])),
            Throws.TypeOf<SettingException>().With.Message.Contains("other.pem"));
    }

    [Test]
    public void Listen_HttpsWithoutCertificate_ErrorNamesFlag() =>
        Assert.That(
            () => RunningServer.StartAsync(("Listen", "https://127.0.0.1:0")),
            Throws.TypeOf<SettingException>().With.Message.Contains("--tls-certificate"));

    private static async Task<string> GetReadyAsync(RunningServer server, X509Certificate2? certificate)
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
