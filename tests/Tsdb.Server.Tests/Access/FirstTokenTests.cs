using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Tests.Access;

/// <summary>Only a client that can read the data directory can create the first token.</summary>
public sealed class FirstTokenTests
{
    private const string Create = "/api/v1/admin/tokens?name=root&allow=read,write,admin";

    [TestCase("Anonymous", "auto")]
    [TestCase("Anonymous", "none")]
    [TestCase("Anonymous", "write")]
    [TestCase("AllowAnonymous", "true")]
    [TestCase("Oidc:Authority", "http://127.0.0.1:1")]
    public async Task Create_UnderAnySettings_RequiresTheBootstrapSecret(string setting, string value)
    {
        await using RunningServer server = await RunningServer.StartAsync((setting, value));
        string file = Path.Combine(server.DataDirectory, BootstrapSecret.FileName);
        string secret = (await File.ReadAllTextAsync(file)).Trim(); // it exists as soon as the server is ready

        Response without = await CreateAsync(server);
        Response wrong = await CreateAsync(server, (BootstrapSecret.Header, secret[..^1]));

        Assert.That((without.Status, Uri.UnescapeDataString(without.Header(BootstrapSecret.PathHeader)!)), Is.EqualTo((403, file)));
        Assert.That($"{wrong.Status} {wrong.Text}", Does.StartWith("403").And.Contain("The bootstrap secret is wrong"));
        Assert.That(OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite), Is.True);
        Assert.That((await CreateAsync(server, (BootstrapSecret.Header, secret))).Status, Is.EqualTo(200));
        Assert.That(file, Does.Not.Exist);
    }

    [Test]
    public async Task Create_FromElsewhere_TakesTheSecretOnceAndDoesNotRevealItsPath()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Anonymous", "none"));
        string secret = (await File.ReadAllTextAsync(Path.Combine(server.DataDirectory, BootstrapSecret.FileName))).Trim();
        (string, string) proxy = ("X-Forwarded-For", "192.0.2.7");

        Response without = await CreateAsync(server, proxy);

        Assert.That((without.Status, without.Header(BootstrapSecret.PathHeader)), Is.EqualTo((403, (string?)null)));
        Assert.That(without.Text, Does.Contain("the file BOOTSTRAP_SECRET in the data directory"));
        Assert.That((await CreateAsync(server, proxy, (BootstrapSecret.Header, secret))).Status, Is.EqualTo(200));
        Assert.That((await CreateAsync(server, proxy, (BootstrapSecret.Header, secret))).Status, Is.EqualTo(401));
    }

    [Test]
    public async Task Create_BootstrapSecretFileTruncated_IsRejected()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        await File.WriteAllTextAsync(Path.Combine(server.DataDirectory, BootstrapSecret.FileName), "");

        Assert.That((await CreateAsync(server)).Status, Is.EqualTo(403));
    }

    [TestCase("auto", true)]
    [TestCase("read", false)]
    public async Task AccessStatus_BeforeTheFirstToken_NamesTheFileToAnAdministrator(string anonymous, bool isNamed)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Anonymous", anonymous));

        Assert.That((await server.GetAsync("/api/v1/status/access")).Text.Contains(BootstrapSecret.FileName, StringComparison.Ordinal), Is.EqualTo(isNamed));
    }

    private static async Task<Response> CreateAsync(RunningServer server, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Create);
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        return await Response.OfAsync(await server.Client.SendAsync(request));
    }
}
