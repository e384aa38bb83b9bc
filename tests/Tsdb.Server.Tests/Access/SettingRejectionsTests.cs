using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.Testing.Logging;
using static Tsdb.Server.Tests.Access.ClientRequests;

namespace Tsdb.Server.Tests.Access;

/// <summary>A write that only a setting can admit gets a status that senders retry, and the log says why.</summary>
public sealed class SettingRejectionsTests
{
    [Test]
    public async Task Write_OnlyASettingCanAdmit_Gets503AndOneLineForEachSetting()
    {
        using var log = new ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(log);
        string[] headers = [Proxy, Website, "X-Scope-OrgID: shop"];

        foreach (string header in headers)
        {
            Assert.That(await SendAsync(server, Read, header), Does.StartWith("40"));
            Assert.That(await SendAsync(server, Write, header, "Origin: http://localhost"), Does.StartWith("40"));
        }

        Assert.That(LinesOf(log), Is.Empty);
        foreach (string header in headers.Concat(headers))
        {
            Assert.That(await SendAsync(server, $"{Write}&p=hunter2", header), Does.StartWith("503"));
        }

        Assert.That(LinesOf(log), Has.Length.EqualTo(3).And.All.Contains("127.0.0.1").And.None.Contains("hunter2"));
        Assert.That(string.Concat(LinesOf(log)), Does.Match("X-Forwarded-For.*--anonymous.*--http-trusted-origins news.example.*Unknown tenant shop"));
    }

    [Test]
    public async Task Write_AnonymousForAnUnknownTenant_Gets503()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Anonymous", "write"));

        Assert.That(await SendAsync(server, Write, "X-Scope-OrgID: shop"), Does.StartWith("503").And.Contain("Unknown tenant shop"));
        Assert.That(await SendAsync(server, Write, "X-Scope-OrgID: anonymous"), Does.StartWith("204"));
    }

    [Test]
    public void Reject_Repeatedly_LogsOneLineEachMinute()
    {
        using var log = new ListLoggerFactory();
        var time = new FakeTimeProvider();
        var rejections = new SettingRejections(time, log.CreateLogger<SettingRejections>());
        var context = new DefaultHttpContext();
        context.SetEndpoint(new Endpoint(null, new EndpointMetadataCollection(RoutePolicy.SeriesWrite), "write"));

        for (int second = 0; second <= 120; second++)
        {
            rejections.Reject(context, MissingSetting.Tenant, "two\nlines.");
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.That(LinesOf(log), Has.Length.EqualTo(3).And.All.Contains("two lines."));
    }

    private static string[] LinesOf(ListLoggerFactory log) =>
        [.. log.Logger.Messages.Select(entry => entry.Message).Where(line => line.StartsWith("Rejected a write", StringComparison.Ordinal))];
}
