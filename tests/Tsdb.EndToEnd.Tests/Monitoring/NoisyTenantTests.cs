using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>One tenant with 100,000 alerts, a failing receiver, runaway templates and many listings, on a server with a heap of 512 MB.</summary>
[NonParallelizable] // it measures latency
[Category(DrawnMachines.Off)]
public sealed class NoisyTenantTests
{
    private const int Seconds = 90;

    private static readonly string[] Annotations =
    [
        "{{ $labels.name }} is not ready",
        "{{ range query `pod_ready == 0` }}- pod {{ .Labels.name }} is not ready {{ end }}",
        "{{ range 90000 }}{{ $x := len `x` | not }}{{ end }}",
        "{{ range 100 }}{{ $x := query (printf `pod_ready + %d` .) }}{{ end }}",
    ];

    [Test]
    public async Task OtherTenant_GetsItsAlertsWithinTwoSeconds_AndNoWriteFails()
    {
        LongForm.Require();
        using var directory = new TemporaryDirectory();
        using var receiver = new MockTargets { FailingTenant = "lab" };
        await File.WriteAllTextAsync(directory["rules.yml"], "groups: [{name: site, interval: 1s, rules: [{alert: SiteDown, expr: site_down == 1}]}]");
        await File.WriteAllTextAsync(directory["prometheus.yml"], "{global: {evaluation_interval: 10s}, rule_files: [rules.yml]}");
        await using ServerProcess server = await ServerProcess.StartAsync(
            new ServerEnvironment(["env", $"DOTNET_GCHeapHardLimit={512_000_000:x}"], directory["socket"]), directory["data"], "--rules-api",
            "--anonymous", "write", "--prometheus-config", directory["prometheus.yml"], "--alertmanager-url", $"http://{receiver.Address}");
        server.AllowFirstToken();
        string admin = await TokenAsync(null, "name=boss&allow=read,write,admin,rules");
        string lab = await TokenAsync(admin, "name=lab&allow=read,write,rules&tenant=lab");
        await SendAsync(lab, "/write", string.Concat(Enumerable.Range(0, 100_000).Select(pod => $"pod,name=checkout-worker-6d5f7c9b8-{pod:000000} ready=0\n")));
        foreach ((int index, string text) in Annotations.Index())
        {
            await SendAsync(
                lab, "/config/v1/rules/team", $"{{name: g{index}, rules: [{{alert: A{index}, expr: pod_ready == 0, annotations: {{text: '{text}'}} }}]}}");
        }

        for (int second = 0; second < Seconds; second++)
        {
            Assert.That(await server.WriteOnceAsync($"site,number={second} down=1"), Is.EqualTo((int)HttpStatusCode.NoContent));
            await Task.Delay(1000);
        }

        await Eventually.HoldsAsync(() => Task.FromResult(Delays().Length == Seconds), TimeSpan.FromSeconds(5), () => $"{Delays().Length} alerts arrived.");
        await Task.WhenAll(Enumerable.Range(0, 48).Select(index => ListAsync(index % 2 == 0 ? "/api/v1/alerts" : "/api/v1/rules")));
        await TestContext.Out.WriteLineAsync(
            $"The longest delay was {Delays().Max().TotalMilliseconds:0} ms, with {receiver.FailedRequests} failed requests of the noisy tenant, " +
            $"in {server.PeakMemoryBytes >> 20} MiB.\n{server.Output}");
        Assert.That(Delays().Max(), Is.LessThan(TimeSpan.FromSeconds(2)));
        Assert.That(receiver.FailedRequests, Is.Positive);
        Assert.That(server.Output, Does.Not.Contain("OutOfMemory"));

        // An alert starts at the time of its evaluation.
        TimeSpan[] Delays() =>
        [
            .. from notification in receiver.Notifications
               from alert in JsonElement.Parse(notification.Json).EnumerateArray()
               group notification.At - alert.GetProperty("startsAt").GetDateTimeOffset() by alert.GetProperty("labels").GetRawText() into same
               select same.Min(),
        ];

        async Task ListAsync(string path)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { Authorization = new("Bearer", lab) } };
            using HttpResponseMessage response = await server.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.OK));
            await response.Content.CopyToAsync(Stream.Null);
        }

        async Task<string> TokenAsync(string? secret, string query) =>
            (string)JsonNode.Parse(await SendAsync(secret, $"/api/v1/admin/tokens?{query}", ""))!["data"]!["secret"]!;

        async Task<string> SendAsync(string? secret, string path, string body)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = new StringContent(body) };
            request.Headers.Authorization = secret is null ? null : new("Bearer", secret);
            using HttpResponseMessage response = await server.Client.SendAsync(request);
            string text = await response.Content.ReadAsStringAsync();
            Assert.That(response.IsSuccessStatusCode, text);
            return text;
        }
    }
}
