using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Clustering;
using Tsdb.Server.Tests.Configuration;

namespace Tsdb.Server.Tests.Clustering;

public sealed class ProxiedRequestTests
{
    [TestCase(0, 0)]
    [TestCase(60, 0)]
    [TestCase(0, 8)]
    [TestCase(60, 8)]
    public async Task CanRetry_AfterUploadAndReplicationWait_Expires9SecondsAfterUpload(int uploadSeconds, int waitSeconds)
    {
        var time = new FakeTimeProvider();
        var client = new Pipe();
        using var budget = new RequestBudget(SettingTests.Read());
        var http = new DefaultHttpContext { Request = { Body = client.Reader.AsStream() }, RequestAborted = CancellationToken.None };
        http.Features.Set(budget);
        using var request = new ProxiedRequest(http, budget, 1 << 20, time);
        Task attempt = request.ServeAsync(context => context.Request.Body.CopyToAsync(Stream.Null));
        time.Advance(TimeSpan.FromSeconds(uploadSeconds));
        await client.Writer.CompleteAsync();
        await attempt;

        time.Advance(TimeSpan.FromSeconds(waitSeconds));
        Assert.That(request.CanRetry(), Is.True);

        await request.ServeAsync(context => context.Request.Body.CopyToAsync(Stream.Null)); // must not restart the clock
        time.Advance(TimeSpan.FromSeconds(9 - waitSeconds));
        Assert.That(request.CanRetry(), Is.False);
    }
}
