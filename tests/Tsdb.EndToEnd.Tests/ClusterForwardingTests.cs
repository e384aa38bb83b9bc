using System.Net;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>A request that a replica forwards arrives at the primary unchanged.</summary>
public sealed class ClusterForwardingTests
{
    [Test]
    public async Task Replica_RestartedWithoutFlags_ForwardsAndEncodedPathsAreDecodedOnce()
    {
        await using var cluster = new ClusterHarness();
        ServerProcess primary = await cluster.StartAsync(1);
        await cluster.StartAsync(2);
        await cluster.KillAsync(2);
        cluster.DropFlags(2);
        ServerProcess replica = await cluster.StartAsync(2);
        Assert.That(await replica.WriteAsync("ready value=1"), Is.EqualTo(204));

        foreach (string value in (string[])["%252e%252e", "a%2541", "a%3Fb%23c", "%5C..%5C", "%C3%BC%20x", "100%25"])
        {
            Assert.That((await PushAsync(replica, $"/metrics/job/a/v/{value}")).Status, Is.EqualTo(HttpStatusCode.OK), value);
        }

        (_, string escape) = await PushAsync(replica, "/metrics/job/a/%252e%252e/%252e%252e/%252e%252e/api/v1/admin/tokens?name=mine&allow=read,write,admin");

        Assert.That(
            System.Text.Json.JsonElement.Parse(await primary.Client.GetStringAsync("/api/v1/label/v/values")).GetProperty("data").EnumerateArray()
                .Select(value => value.GetString()),
            Is.EquivalentTo(["%2e%2e", "a%41", "a?b#c", @"\..\", "ü x", "100%"]));
        Assert.That(escape, Does.Contain("%2e%2e occurs twice"));
    }

    [Test]
    public async Task Write_ForwardedByReplica_PropagatesTraceContext()
    {
        LongForm.Require();
        using var settings = new TemporaryDirectory();
        string file = settings["logging.json"];
        await File.WriteAllTextAsync(
            file,
            """
            {
              "Logging": {
                "LogLevel": { "Microsoft.AspNetCore.Hosting.Diagnostics": "Information" },
                "Console": { "FormatterOptions": { "IncludeScopes": true } }
              }
            }
            """);
        await using var cluster = new ClusterHarness();
        ServerProcess first = await cluster.StartAsync(1, "--config", file);
        ServerProcess second = await cluster.StartAsync(2);
        const string Trace = "0af7651916cd43dd8448eb211c80319c";
        using var request = new HttpRequestMessage(HttpMethod.Post, "/write") { Content = new StringContent("m value=1") };
        request.Headers.Add("traceparent", $"00-{Trace}-b7ad6b7169203331-01");

        using HttpResponseMessage response = await second.Client.SendAsync(request);

        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.NoContent));
        await first.WaitForLogAsync(Trace);
    }

    private static async Task<(HttpStatusCode Status, string Text)> PushAsync(ServerProcess server, string target)
    {
        var verbatim = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        var uri = new Uri(server.Client.BaseAddress!.GetLeftPart(UriPartial.Authority) + target, verbatim);
        using var body = new StringContent("done 1\n");
        using HttpResponseMessage response = await server.Client.PostAsync(uri, body);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
