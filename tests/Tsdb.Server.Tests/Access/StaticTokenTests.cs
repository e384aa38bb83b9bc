using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Tests.Access;

public sealed class StaticTokenTests
{
    private const string Tokens = "/api/v1/admin/tokens";
    private const string HashOfAbc = "BA7816BF8F01CFEA414140DE5DAE2223B00361A396177A9CB410FF61F20015AD";

    [Test]
    public async Task StaticToken_Authenticates_AndManagesStoredTokens()
    {
        await using RunningServer server = await RunningServer.StartAsync(("StaticTokens", $"boss:read,admin:{HashOfAbc}"));
        Assert.That((await CreateAsync("first", "admin")).Status, Is.EqualTo(401), "a local caller cannot create a first token");
        Assert.That((await server.GetAsync($"/api/v1/labels?u=x&p={HashOfAbc}")).Status, Is.EqualTo(401));

        server.Client.DefaultRequestHeaders.Authorization = new("Bearer", "abc");
        Assert.That((await server.GetAsync("/api/v1/labels")).Status, Is.EqualTo(200));
        Assert.That((await server.WriteAsync("/write", "room value=1")).Status, Is.EqualTo(403));
        Assert.That((await CreateAsync("boss", "read")).Status, Is.EqualTo(409));
        Assert.That((await CreateAsync("grafana", "read")).Status, Is.EqualTo(200));
        Assert.That((await RevokeAsync("grafana")).Text, Does.Contain("last stored token"));
        await CreateAsync("telegraf", "write");
        await RevokeAsync("grafana");

        Assert.That((await RevokeAsync("boss")).Text, Does.Contain("--static-tokens"));
        Assert.That((await server.GetAsync(Tokens)).Text, Does.Contain("boss").And.Contain("telegraf").And.Not.Contain("grafana"));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(server.DataDirectory, "TOKENS")), Does.Not.Contain("boss"));

        Task<Response> CreateAsync(string name, string allow) => server.PostFormAsync(Tokens, ("name", name), ("allow", allow));
        async Task<Response> RevokeAsync(string name) => await Response.OfAsync(await server.Client.DeleteAsync($"{Tokens}?name={name}"));
    }

    [TestCase("boss:admin:abc", "NAME:PERMISSIONS:SHA256")]
    [TestCase("boss:admin:secret=short", "at least 32 characters")]
    [TestCase($"boss:all:{HashOfAbc}", "NAME:PERMISSIONS:SHA256")]
    [TestCase($"boss:read:{HashOfAbc}", "needs a token with the permission admin")]
    public async Task StaticToken_Invalid_StopsStartup(string text, string message) =>
        Assert.That((await Assert.ThrowsAsync<SettingException>(() => RunningServer.StartAsync(("StaticTokens", text))))!.Message, Does.Contain(message));
}
