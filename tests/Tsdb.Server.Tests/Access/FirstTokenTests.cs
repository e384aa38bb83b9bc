using System.Net;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Access;

/// <summary>Only a local client can create the first token.</summary>
public sealed class FirstTokenTests
{
    private const string Create = "/api/v1/admin/tokens?name=root&allow=read,write,admin";

    private static readonly (string Name, string Value)[] ProxyHeaders =
    [
        ("Host", "tsdb.example.org"), ("Host", "localhost.example.org"), ("Host", "192.0.2.7:9201"), ("Forwarded", "for=192.0.2.7"), ("Via", "1.1 proxy"),
        ("X-Forwarded-For", "127.0.0.1"), ("x-forwarded-proto", "https"), ("X-Forwarded-Host", "tsdb"), ("X-Real-IP", "192.0.2.7"),
        ("CF-Connecting-IP", "192.0.2.7"), ("X-Envoy-External-Address", "192.0.2.7"), ("X-Original-For", "192.0.2.7"),
    ];

    [TestCase("auto")]
    [TestCase("none")]
    [TestCase("write")]
    public async Task Create_ThroughProxy_IsRejected(string anonymous)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Anonymous", anonymous));

        foreach ((string name, string value) in ProxyHeaders)
        {
            Response rejected = await CreateAsync(server, (name, value));
            Assert.That($"{rejected.Status} {rejected.Text}", Does.StartWith("403").And.Contain(name).IgnoreCase);
        }

        using var bareNginx = new HttpRequestMessage(HttpMethod.Post, Create) { Version = HttpVersion.Version10 };
        Assert.That((await Response.OfAsync(await server.Client.SendAsync(bareNginx))).Text, Does.Contain("HTTP/1.0"));
        Assert.That((await CreateAsync(server, ("Host", "localhost"))).Status, Is.EqualTo(200));
        Assert.That((await CreateAsync(server)).Status, Is.EqualTo(401), "creating a second token requires authentication");
    }

    [TestCase("Oidc:Authority", "http://127.0.0.1:1", "")]
    [TestCase("Http:TrustedOrigins", "tsdb.example.org", "")]
    [TestCase("Http:PathPrefix", "/tsdb", "/tsdb")]
    public async Task Create_ProviderOrProxyConfigured_RequiresBootstrapSecret(string setting, string value, string prefix)
    {
        await using RunningServer server = await RunningServer.StartAsync((setting, value));
        string file = Path.Combine(server.DataDirectory, BootstrapSecret.FileName);
        await Eventually.HoldsAsync(() => Task.FromResult(File.Exists(file)), Eventually.MaxWait, () => "no bootstrap secret");

        Response without = await SendAsync(server, prefix + Create);
        string secret = (await File.ReadAllTextAsync(file)).Trim();

        Assert.That((without.Status, Uri.UnescapeDataString(without.Header(BootstrapSecret.PathHeader)!)), Is.EqualTo((403, file)));
        Assert.That(OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite), Is.True);
        Assert.That((await SendAsync(server, prefix + Create, (BootstrapSecret.Header, secret[..^1]))).Status, Is.EqualTo(403));
        Assert.That((await SendAsync(server, prefix + Create, (BootstrapSecret.Header, secret), ("Via", "1.1 proxy"))).Status, Is.EqualTo(403));
        Assert.That((await SendAsync(server, prefix + Create, (BootstrapSecret.Header, secret))).Status, Is.EqualTo(200));
        Assert.That((await SendAsync(server, prefix + Create, (BootstrapSecret.Header, secret))).Status, Is.EqualTo(401));
        Assert.That(file, Does.Not.Exist);
    }

    [Test]
    public async Task Create_BootstrapSecretFileTruncated_IsRejected()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Http:TrustedOrigins", "tsdb.example.org"));
        await CreateAsync(server);
        await File.WriteAllTextAsync(Path.Combine(server.DataDirectory, BootstrapSecret.FileName), "");

        Assert.That((await CreateAsync(server)).Status, Is.EqualTo(403));
    }

    private static Task<Response> CreateAsync(RunningServer server, params (string, string)[] headers) => SendAsync(server, Create, headers);

    private static async Task<Response> SendAsync(RunningServer server, string path, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path);
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        return await Response.OfAsync(await server.Client.SendAsync(request));
    }
}
