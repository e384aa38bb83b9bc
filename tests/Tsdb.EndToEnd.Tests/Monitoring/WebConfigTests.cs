using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>The users of Prometheus' web configuration. The hashes are from libxcrypt.</summary>
public sealed class WebConfigTests
{
    private const string Query = "/api/v1/query?query=1";
    private const string First = "ann: pä:ss ";
    private const string FirstHash = "$2y$04$TsdbServerTestSaltOnlu1Yij7jLb6M6xR3bWuKjylExYipzziU2";
    private const string Second = "ann:second";
    private const string SecondHash = "$2b$04$TsdbServerTestSaltOnluBep1OAcj.HVYOPvwrwwiHoGtT7ZD0FS";

    [TestCase(true)]
    [TestCase(false)]
    public async Task Users_AreRequired_AndFollowTheFile(bool existAtStartup)
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["p.yml"], "");
        Configure(existAtStartup ? $"ann: {FirstHash}" : "");
        await using ServerProcess server = await ServerProcess.StartAsync(
            directory["data"], $"--config.file={directory["p.yml"]}", $"--web.config.file={directory["web.yml"]}", "--web.enable-lifecycle",
            $"--web.enable-remote-write-receiver={(existAtStartup ? "true" : "false")}", "--allow-anonymous");
        Assert.That(await PostAsync(Query, null), Is.EqualTo(existAtStartup ? 401 : 200));
        Configure($"ann: {FirstHash}");
        await UntilAsync(async () => await PostAsync(Query, null) == 401);

        int[] statuses = await Task.WhenAll(
            PostAsync(Query, First), PostAsync(Query, Second), PostAsync(Query, "jo" + First), PostAsync("/-/reload", First), PostAsync("/write", First),
            PostAsync("/api/v1/admin/tsdb/snapshot", First));
        Assert.That(statuses, Is.EqualTo([200, 401, 401, 200, existAtStartup ? 204 : 403, 403]));

        Configure("ann: plain");
        await server.WaitForLogAsync("expected a bcrypt hash");
        Assert.That(await PostAsync(Query, First), Is.EqualTo(200));

        Configure($"ann: {SecondHash}");
        await UntilAsync(async () => await PostAsync(Query, First) == 401);
        Assert.That(await PostAsync(Query, Second), Is.EqualTo(200));

        Configure("");
        await server.WaitForLogAsync(existAtStartup ? "Reloaded 0 users" : "needs a restart");
        Assert.That(await PostAsync(Query, null), Is.EqualTo(401));

        void Configure(string users)
        {
            File.WriteAllText(directory["next.yml"], $"basic_auth_users: {{{users}}}");
            File.Move(directory["next.yml"], directory["web.yml"], overwrite: true);
        }

        Task UntilAsync(Func<Task<bool>> condition) => Eventually.HoldsAsync(condition, Eventually.MaxWait, () => server.Output);

        async Task<int> PostAsync(string path, string? credentials)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = path == "/write" ? new StringContent("m value=1") : null };
            request.Headers.Authorization = credentials is null ? null : new("Basic", Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(credentials)));
            request.Headers.Add("X-Forwarded-For", "192.0.2.1"); // a local request could reload without a password
            request.Headers.Add("X-Requested-With", "XMLHttpRequest"); // as the web UI
            using HttpResponseMessage response = await server.Client.SendAsync(request);
            Assert.That(response.Headers.WwwAuthenticate.Where(challenge => credentials is not null && challenge.Scheme != "Basic"), Is.Empty);
            return (int)response.StatusCode;
        }
    }
}
