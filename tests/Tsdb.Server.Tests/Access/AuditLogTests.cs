using System.Net;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Access;

/// <summary>Admin requests are written to the audit log, including rejected ones.</summary>
public sealed class AuditLogTests
{
    [Test]
    public async Task AdminRequest_Rejected_IsLogged()
    {
        using var log = new ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(log);
        server.AllowFirstToken();
        using HttpResponseMessage first = await server.Client.PostAsync("/api/v1/admin/tokens?name=root&allow=read,write,admin", null);
        Assert.That(first.IsSuccessStatusCode, Is.True);

        using HttpResponseMessage response = await server.Client.PostAsync("/api/v1/admin/tsdb/delete_series?match[]=up", null);

        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.Unauthorized));
        await WaitForAsync(log, "delete_series match[]=up: rejected");
    }

    [Test]
    public async Task Deletion_FormEncoded_LogsTokenTenantAndSelector()
    {
        using var log = new ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(log);
        await server.PostFormAsync("/api/v1/admin/tenants", ("name", "shop"));
        server.AllowFirstToken();
        string secret = (await server.PostFormAsync("/api/v1/admin/tokens", ("name", "root"), ("allow", "admin"))).Data.GetProperty("secret").GetString()!;

        await server.PostFormAsync($"/api/v1/admin/tsdb/delete_series?tenant=shop&p={secret}", ("match[]", "up"));

        Assert.That(
            log.Logger.Messages.Select(message => message.Message),
            Has.Some.EqualTo("Token root for tenant shop at 127.0.0.1: POST /api/v1/admin/tsdb/delete_series tenant=shop match[]=up: 204"));
    }

    [TestCase(
        "POST /api/v2/delete?bucket=plant", """{"start":"2026-01-01T00:00:00Z","stop":"2026-02-01T00:00:00Z","predicate":"room=\"cellar\""}""",
        """deletes [room="cellar"] from 2026-01-01T00:00:00Z to 2026-02-01T00:00:00Z: 204""")]
    [TestCase(
        "POST /api/v1/import/table/delete?db=plant&measurement=boiler", """{"minTimeNs":"0","maxTimeNs":"1767225600000000000","tags":{"room":["cellar"]}}""",
        "=~ /^(cellar)$/] from 1970-01-01T00:00:00Z to 2026-01-01T00:00:00Z: 204")]
    [TestCase(
        "POST /api/v1/import/table?db=plant&measurement=boiler&replace=true", "time,room,celsius\n2026-01-01T00:00:00Z,cellar,61\n",
        "=~ /^(cellar)$/] from 2026-01-01T00:00:00Z to 2026-01-01T00:00:00")]
    [TestCase("DELETE /api/v1/import/table/mapping?db=plant&measurement=boiler", "", "mapping db=plant measurement=boiler: 204")]
    [TestCase("DELETE /metrics/job/nightly", "", "DELETE /metrics/job/nightly: 202")]
    public async Task Deletion_OnAnyRoute_LogsWhatItDeletes(string route, string body, string expected)
    {
        using var log = new ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(log);
        using var line = new StringContent("boiler,room=cellar celsius=60 1767225600000000000");
        (await server.Client.PostAsync("/write?db=plant", line)).EnsureSuccessStatusCode().Dispose();

        using var request = new HttpRequestMessage(new HttpMethod(route.Split(' ')[0]), route.Split(' ')[1]) { Content = new StringContent(body) };
        (await server.Client.SendAsync(request)).EnsureSuccessStatusCode().Dispose();

        await WaitForAsync(log, expected);
    }

    // A request is logged with its outcome, and so after the body of its response has been sent.
    private static Task WaitForAsync(ListLoggerFactory log, string text) => Eventually.HoldsAsync(
        () => Task.FromResult(log.Logger.Messages.Any(message => message.Message.Contains(text, StringComparison.Ordinal))),
        Eventually.MaxWait,
        () => $"No message has {text}");
}
