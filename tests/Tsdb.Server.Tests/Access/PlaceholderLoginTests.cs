using static Tsdb.Server.Tests.Access.ClientRequests;

namespace Tsdb.Server.Tests.Access;

/// <summary>While a server has no credentials, a login that a client must send, such as root:root, neither admits nor excludes it.</summary>
public sealed class PlaceholderLoginTests
{
    private const string Drop = "POST /query?q=DROP DATABASE home";
    private const string Export = "GET /api/v1/export?format=lp";
    private const string Count = "GET /query?db=home&q=SELECT count(open) FROM door";
    private const string CreateToken = "POST /api/v1/admin/tokens?name=mine&allow=read,write,admin";
    private const string OtherOrigin = "Origin: https://news.example";

    private static readonly string[] Requests = [Read, Export, Write, Drop];
    private static readonly string[] Logins = ["Basic cm9vdDpyb290", "Bearer x", "Token unused", "Token root:root", "u=root&p=root"];

    [Test]
    public async Task Request_AnonymousWrite_HasTheAnonymousPermissionsUntilATokenExists()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Anonymous", "write"));
        foreach (string login in Logins)
        {
            Assert.That(await SendAsAsync(server, login, Write, Proxy), Does.StartWith("204"), login);
            Assert.That(await SendAsAsync(server, login, Read), Does.Contain("hall"), login);
            Assert.That(await SendAsAsync(server, login, Drop), Does.StartWith("403"), login);
            Assert.That(await SendAsAsync(server, login, "POST /api/v1/admin/tsdb/delete_series?match[]=door_open"), Does.StartWith("401"), login);
        }

        Assert.That(await SendAsAsync(server, "Bearer tsdb_lost", Write), Does.StartWith("401"));
        server.AllowFirstToken();
        Assert.That(await SendAsAsync(server, Logins[0], CreateToken), Does.StartWith("200"));
        foreach (string login in Logins)
        {
            Assert.That(await SendAsAsync(server, login, Write), Does.StartWith("401"), login);
        }
    }

    [TestCase("read", "200")]
    [TestCase("none", "401")]
    public async Task Write_AnonymousMayNot_IsRejected(string anonymous, string readStatus)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Anonymous", anonymous));

        Assert.That(await SendAsAsync(server, Logins[0], Write), Does.StartWith("401"));
        Assert.That(await SendAsAsync(server, Logins[0], Read), Does.StartWith(readStatus));
    }

    [TestCase("Anonymous", "auto")]
    [TestCase("Anonymous", "write")]
    [TestCase("AllowAnonymous", "true")]
    public async Task Stranger_WithOrWithoutAPlaceholder_ReadsAndChangesNothing(string setting, string value)
    {
        await using RunningServer server = await RunningServer.StartAsync((setting, value));
        await SendAsync(server, Write);
        string before = await SendAsync(server, Count);
        string[][] proxies = value == "auto" ? [[Proxy, "X-Forwarded-Proto: https"], [Http10, "Connection: close"], [Website]] : [];
        string[][] strangers = [[Browser, Website, "Origin: http://news.example:9201"], .. proxies];

        foreach (string? login in Logins.Append(null))
        {
            foreach ((string[] stranger, string request) in from one in strangers from request in Requests select (one, request))
            {
                Assert.That(await SendAsAsync(server, login, request, stranger), Does.Match("^(40[13]|503) "), $"{login} {request} {stranger[0]}");
            }

            Assert.That(await SendAsAsync(server, login, Export, Browser, Website), Does.StartWith("403"), login);
            Assert.That(await SendAsAsync(server, login, Export, Browser, OtherOrigin), Does.EndWith(" "), "no CORS header lets the page read it");
            Assert.That(await SendAsAsync(server, login, Write, Browser, OtherOrigin), Does.StartWith("403"), login);
            Assert.That(await SendAsAsync(server, login, Drop, Browser, OtherOrigin), Does.StartWith("403"), login);
            Assert.That(await SendAsAsync(server, login, CreateToken), Does.StartWith("403").And.Contain("bootstrap secret"), login);
        }

        Assert.That(await SendAsync(server, Count), Is.EqualTo(before).And.Contain(",1]"));
    }

    private static Task<string> SendAsAsync(RunningServer server, string? login, string request, params string[] headers) =>
        login is null ? SendAsync(server, request, headers)
        : login.Contains('&', StringComparison.Ordinal) ? SendAsync(server, $"{request}&{login}", headers)
        : SendAsync(server, request, [$"Authorization: {login}", .. headers]);
}
