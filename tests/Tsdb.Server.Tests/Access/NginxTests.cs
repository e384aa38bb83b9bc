using System.Net;
using Microsoft.AspNetCore.Builder;
using Tsdb.Server.Tests.Application;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Access;

/// <summary>A real nginx on the same machine does not publish a server or an application that has no access settings.</summary>
public sealed class NginxTests
{
    private const string Http10 = "proxy_http_version 1.0; proxy_set_header Connection close;"; // the defaults before release 1.29.7
    private const string Http11 = "proxy_http_version 1.1;";
    private const string ForwardedFor = "proxy_set_header X-Forwarded-For $remote_addr;";
    private const string CreateToken = "/api/v1/admin/tokens?name=mine&allow=read,write,admin";

    private static readonly string[] Requests =
    [
        "/query?db=home&q=SELECT * FROM door", "/api/v1/export?format=lp", "/api/v1/query?query=door_open", "/write?db=home", "/query?q=DROP DATABASE home",
        "/api/v1/admin/tsdb/delete_series?match[]=door_open",
    ];

    // Since release 1.29.7, a bare proxy_pass passes on the request of a program such as curl without a trace, which no server can tell from a local one.
    [TestCase("", "User-Agent: Mozilla/5.0 (X11; Linux x86_64) Chrome/140.0", "Accept-Language: en", "Connection: keep-alive")]
    [TestCase("", "User-Agent: Mozilla/5.0 (X11; Linux x86_64) HeadlessChrome/140.0", "Sec-Fetch-Site: none", "Connection: keep-alive")]
    [TestCase("", "User-Agent: Mozilla/5.0 (X11; Linux x86_64) HeadlessChrome/140.0", "Upgrade-Insecure-Requests: 1", "Connection: keep-alive")]
    [TestCase(Http10, "User-Agent: curl/8.5.0")]
    [TestCase(Http10, "User-Agent: Grafana/12.1.0", "X-Forwarded-For: 127.0.0.1")]
    [TestCase(Http11 + ForwardedFor, "User-Agent: curl/8.5.0")]
    [TestCase(Http11 + ForwardedFor + "proxy_set_header X-Forwarded-Proto $scheme;", "User-Agent: Grafana/12.1.0")]
    public async Task DefaultServer_VisitorOfNginx_ReadsAndChangesNothing(string directives, params string[] headers)
    {
        using var directory = new TemporaryDirectory();
        await using RunningServer server = await RunningServer.StartAsync();
        await server.WriteAsync("/write?db=home", "door,room=hall open=1");
        await using PeerProcess nginx = await StartNginxAsync(directory, server.Client.BaseAddress!, directives);
        Array.ForEach(headers, header => nginx.Client.DefaultRequestHeaders.Add(header.Split(": ")[0], header.Split(": ")[1]));

        await AssertRejectedAsync(nginx, "--anonymous", [.. Requests, CreateToken]);

        Assert.That((await server.GetAsync("/api/v1/export?format=lp")).Text, Does.Contain("hall").And.Not.Contain("visitor"));
    }

    [Test]
    public async Task FirstToken_VisitorOfNginxThatLeavesNoTrace_IsRejected()
    {
        using var directory = new TemporaryDirectory();
        await using RunningServer server = await RunningServer.StartAsync();
        await using PeerProcess nginx = await StartNginxAsync(directory, server.Client.BaseAddress!, Http11);

        await AssertRejectedAsync(nginx, "needs the bootstrap secret", CreateToken);

        Assert.That((await server.GetAsync("/api/v1/admin/tokens")).Data.GetArrayLength(), Is.Zero);
    }

    [TestCase("Production", "")]
    [TestCase("Production", Http11)]
    [TestCase("Staging", Http11)]
    [TestCase("Development", Http10)]
    public async Task MapTsdb_VisitorOfNginx_ReadsAndChangesNothing(string environment, string directives)
    {
        using var directory = new TemporaryDirectory();
        await using TestApplication app = await TestApplication.StartAsync(
            _ => { },
            host =>
            {
                host.MapTsdb("/tsdb", options => options.AllowWrites = options.AllowAdmin = true);
                host.MapTsdb("/open", options => options.AllowWrites = true).AllowAnonymous();
            },
            environment);
        await app.SendAsync("POST /open/write?db=home", "door,room=hall open=1");
        await using PeerProcess nginx = await StartNginxAsync(directory, new Uri(app.Client.BaseAddress!, "tsdb/"), directives);

        await AssertRejectedAsync(nginx, "RequireAuthorization", Requests);

        Assert.That(await app.SendAsync("GET /open/api/v1/export?format=lp"), Does.Contain("hall").And.Not.Contain("visitor"));
    }

    private static async Task AssertRejectedAsync(PeerProcess nginx, string remedy, params string[] paths)
    {
        foreach (string path in paths)
        {
            bool isWrite = path.StartsWith("/write", StringComparison.Ordinal);
            using var body = new StringContent(isWrite ? "door,room=visitor open=1" : "");
            Response response = await Response.OfAsync(await nginx.Client.PostAsync(path, body));
            Assert.That((HttpStatusCode)response.Status, Is.EqualTo(isWrite ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.Forbidden), path);
            Assert.That(response.Text, Does.Contain(remedy), path);
        }
    }

    private static async Task<PeerProcess> StartNginxAsync(TemporaryDirectory directory, Uri upstream, string directives)
    {
        if (!PeerProcess.TryFind("nginx", out string? program))
        {
            throw new IgnoreException("nginx: not found. See tests/README.md for how to install it.");
        }

        int port = PeerProcess.FreePort();
        await File.WriteAllTextAsync(directory["nginx.conf"], $$"""
            daemon off; master_process off; user {{Environment.UserName}}; pid nginx.pid; error_log stderr; events {}
            http {
                access_log off; client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path f; uwsgi_temp_path u; scgi_temp_path s;
                server {
                    listen 127.0.0.1:{{port}};
                    location = /nginx { return 200; }
                    location / { proxy_pass {{upstream}}; {{directives}} }
                }
            }
            """);
        return await PeerProcess.StartAsync(program, port, "/nginx", "-p", directory.Path, "-c", "nginx.conf", "-e", "stderr");
    }
}
