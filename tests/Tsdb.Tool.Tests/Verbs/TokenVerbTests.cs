using System.Net;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

public sealed class TokenVerbTests
{
    private const string Create = "api/v1/admin/tokens?name=boss&allow=read,write,admin";

    [Test]
    public async Task Create_FirstToken_ReadsTheBootstrapSecret()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory["dätä 1"]);

        int exitCode = await TokenVerb.Create().Parse(["create", "boss", "--allow", "read,write,admin", "--server", $"{server.Client.BaseAddress}"])
            .InvokeAsync();

        using HttpResponseMessage anonymous = await server.Client.GetAsync("/api/v1/labels");
        Assert.That((exitCode, anonymous.StatusCode), Is.EqualTo((0, HttpStatusCode.Unauthorized)));
    }

    [TestCase("id_rsa", "tsdb_bootstrap_x")]
    [TestCase("BOOTSTRAP_SECRET", "a private key")]
    public async Task Create_ServerRequestsAnotherFile_DoesNotSendIt(string name, string content)
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory[name], content);
        var address = new Uri($"http://127.0.0.1:{PeerProcess.FreePort()}/");
        using var server = new HttpListener { Prefixes = { address.AbsoluteUri } };
        server.Start();

        Task creating = TokenCreation.RequestAsync(address, Create, CancellationToken.None);
        HttpListenerResponse response = (await server.GetContextAsync()).Response;
        response.StatusCode = (int)HttpStatusCode.Forbidden;
        response.Headers["X-Tsdb-Bootstrap-File"] = Uri.EscapeDataString(directory[name]);
        response.Close();

        await Assert.ThatAsync(() => creating, Throws.TypeOf<HttpRequestException>().With.Message.Contains("not a bootstrap secret"));
    }
}
