using System.Net;
using Tsdb.Testing.Logging;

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
        Assert.That(log.Logger.Messages.Select(message => message.Message), Has.Some.Contains("delete_series match[]=up: rejected"));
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
}
