using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.S3;
using Tsdb.Testing.Samples;
using static System.Text.Encoding;

namespace Tsdb.EndToEnd.Tests.Network;

/// <summary>The server's clients work, and the server stays responsive, when responses arrive in pieces. For S3, see <see cref="S3ClientTests"/>.</summary>
public sealed class LateBodyTests
{
    [Test]
    public async Task MonitoringAndOidc_BodiesFollowTheirHeaders_Work()
    {
        using var directory = new TemporaryDirectory();
        using var key = RSA.Create(2048);
        var requests = new ConcurrentDictionary<string, int>();
        using var peer = new RawHttpServer(request => RespondAsync(request, key, requests));
        string host = peer.Address.Authority;
        await File.WriteAllTextAsync(directory["rules.yml"], "groups: [{name: g, rules: [{alert: Late, expr: late}]}]");
        await File.WriteAllTextAsync(directory["prometheus.yml"], "global: {}");
        await using ServerProcess server = await ServerProcess.StartAsync(
            directory["data"], "--prometheus-config", directory["prometheus.yml"], "--oidc-authority", $"http://{host}", "--rules-resend-delay", "1s");
        server.Client.DefaultRequestHeaders.Authorization = new("Bearer", TokenOf(key, host));
        await File.WriteAllTextAsync(directory["prometheus.yml"], $$"""
            global: {scrape_interval: 2s, evaluation_interval: 1s}
            rule_files: [rules.yml]
            scrape_configs:
            - job_name: http
              http_sd_configs: [{url: "http://{{host}}/targets"}]
              oauth2: {client_id: a, client_secret: b, token_url: "http://{{host}}/token"}
            - job_name: kubernetes
              kubernetes_sd_configs: [{role: pod, api_server: "http://{{host}}"}]
              relabel_configs: [{target_label: __address__, replacement: "{{host}}"}]
            alerting: {alertmanagers: [{static_configs: [{targets: ["{{host}}"]}]}]}
            remote_write: [{url: "http://{{host}}/write", queue_config: {batch_send_deadline: 1s} }]
            """);

        await HealthWatch.DuringAsync(server, async () =>
        {
            await server.SendAsync("POST /-/reload");
            await Eventually.HoldsAsync(
                async () => await server.NumberAsync("sum(late)", null) == 2
                    && requests.GetValueOrDefault("/write") > 2 && requests.GetValueOrDefault("/api/v2/alerts") > 2,
                Eventually.MaxWait,
                () => $"{string.Join(' ', requests)}\n{server.Output}");
        });
        Assert.That(requests.Keys, Is.SupersetOf(new[] { "/keys", "/token" }));
    }

    // TLS hides where the headers end, so the link splits everything.
    [Test]
    public async Task Standby_MessagesArriveInPieces_Replicates()
    {
        using var directory = new TemporaryDirectory();
        int port = PeerProcess.FreePort();
        await using ServerProcess primary = await ServerProcess.StartAsync(directory["primary"], "--cluster-listen", $"127.0.0.1:{port}");
        string token = ShardedCluster.DataOf(await primary.SendAsync("POST /api/v1/admin/cluster/token")).GetProperty("token").GetString()!;
        using var link = new SlowLink(port, 200e3, 20.Milliseconds(), packetBytes: 100);

        await HealthWatch.DuringAsync(primary, async () =>
        {
            await using ServerProcess standby = await ServerProcess.StartAsync(
                directory["standby"], "--cluster-listen", $"127.0.0.1:{PeerProcess.FreePort()}", "--follow", link.Address, "--cluster-token", token);
            (long before, var random) = (link.ForwardedBytes, new Random(1));
            await HealthWatch.DuringAsync(standby, async () =>
            {
                await primary.SendAsync("POST /write", ShardedCluster.Lines(1000, i => $"late,id={random.NextInt64()} value=1"));
                await Eventually.HoldsAsync(async () => await standby.NumberAsync("sum(late)", null) == 1000, Eventually.MaxWait, () => standby.Output);
            });
            Assert.That(link.ForwardedBytes - before, Is.GreaterThan(8000), "the samples took the link");
        });
    }

    private static Task RespondAsync(HttpExchange request, RSA key, ConcurrentDictionary<string, int> requests)
    {
        (string path, string host) = (request.Target.Split('?')[0], request.Headers["Host"]);
        bool isWatch = request.Target.Contains("watch=", StringComparison.Ordinal);
        string body = path switch
        {
            _ when isWatch => " ",
            "/.well-known/openid-configuration" => $$"""{"issuer":"http://{{host}}","jwks_uri":"http://{{host}}/keys"}""",
            "/keys" => $$"""{"keys":[{"kty":"RSA","kid":"k","e":"AQAB","n":"{{Base64Url.EncodeToString(key.ExportParameters(false).Modulus)}}"}]}""",
            "/token" => """{"access_token":"t","token_type":"Bearer"}""",
            "/targets" => $$"""[{"targets":["{{host}}"]}]""",
            "/api/v1/pods" => """
                {"metadata":{"resourceVersion":"1"},
                "items":[{"metadata":{"name":"p","namespace":"n"},"spec":{"containers":[{"name":"c"}]},"status":{"podIP":"127.0.0.1"}}]}
                """,
            "/metrics" => "late 1\n",
            _ => "{}",
        };

        // Senders read the body only of an error.
        bool fails = requests.AddOrUpdate(path, 1, (_, count) => count + 1) == 1 && path is "/write" or "/api/v2/alerts";
        request.BodyDelay = isWatch ? Timeout.InfiniteTimeSpan : 300.Milliseconds();
        return request.RespondAsync(
            fails ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.OK,
            UTF8.GetBytes(body),
            header: $"Content-Type: {(path == "/metrics" ? "text/plain; version=0.0.4" : "application/json")}");
    }

    private static string TokenOf(RSA key, string host)
    {
        long expires = TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeSeconds();
        string claims = $$"""{"iss":"http://{{host}}","aud":"tsdb","sub":"1","exp":{{expires}},"roles":["tsdb-admin"]}""";
        string signed = $"{Base64Url.EncodeToString("""{"alg":"RS256","kid":"k"}"""u8)}.{Base64Url.EncodeToString(UTF8.GetBytes(claims))}";
        return $"{signed}.{Base64Url.EncodeToString(key.SignData(UTF8.GetBytes(signed), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1))}";
    }
}
