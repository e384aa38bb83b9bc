using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.EndToEnd.Tests.Tiering;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.S3;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Network;

/// <summary>The server and the tool as clients of an S3 service. Their AWS files are in a directory that is a symbolic link, as in Kubernetes.</summary>
[Platform(Exclude = "Win", Reason = "Needs env and symbolic links.")]
public sealed class S3ClientTests
{
    private const string Keys = $"[default]\naws_access_key_id = {S3Server.AccessKey}\naws_secret_access_key = {S3Server.SecretKey}\n";
    private const int Hosts = 4;
    private const int BlockHours = 8 * 24;

    private TemporaryDirectory _directory = null!;
    private S3Server _s3 = null!;

    // The service is also the proxy, so no request leaves the machine, and a bucket's host name need not resolve.
    private string[] Command =>
    [
        "env",
        .. Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Where(name => name.StartsWith("AWS_", StringComparison.Ordinal) || name.EndsWith("_PROXY", StringComparison.OrdinalIgnoreCase))
            .SelectMany(name => (string[])["-u", name]),
        "AWS_EC2_METADATA_DISABLED=true", "AWS_REGION=us-east-1", $"AWS_ENDPOINT_URL=http://localhost:{_s3.Address.Port}", $"ALL_PROXY={_s3.Address}",
        $"AWS_CONFIG_FILE={_directory["config"]}", $"AWS_SHARED_CREDENTIALS_FILE={_directory["credentials"]}",
    ];

    [SetUp]
    public void Start()
    {
        (_directory, _s3) = (new TemporaryDirectory(), new S3Server());
        Array.ForEach(["credentials", "config", "token"], name => File.CreateSymbolicLink(_directory[name], $"current/{name}"));
        Publish(credentials: Keys);
    }

    [TearDown]
    public void Stop()
    {
        _s3.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task Tier_BodiesFollowTheirHeaders_ServesMoreExportsThanThePoolHasThreads()
    {
        await using ServerProcess server = await StartServerAsync();
        await History.WriteAsync(server, Hosts, hours: BlockHours);
        const string Export = "GET /api/v1/export?match[]=cpu_load";
        string expected = await server.SendAsync(Export);
        _s3.Intercept = request =>
        {
            request.BodyDelay = (request.Headers.ContainsKey("Range") ? 1000 : 100).Milliseconds();
            return null;
        };

        await HealthWatch.DuringAsync(server, async () =>
        {
            await server.SyncAsync();
            Assert.That(await server.TierAsync("tieredBlocks"), Is.EqualTo(1));
            Assert.That(await Task.WhenAll(Enumerable.Range(0, 64).Select(_ => server.SendAsync(Export))), Has.All.EqualTo(expected));
        });
    }

    [Test]
    public async Task Tier_CredentialFilesRotated_FailsNoRequest()
    {
        await using ServerProcess server = await StartServerAsync();
        await server.SyncAsync();

        foreach (string token in (string[])["first", "second", "third"])
        {
            string profile = $"{Keys}aws_session_token = {token}\n";
            Publish(credentials: token == "first" ? profile : "", config: token == "first" ? "" : profile);
            await SyncAsync(request => request.Headers.GetValueOrDefault("x-amz-security-token") == token);
        }

        foreach (string token in (string[])["first", "second"])
        {
            int sessions = _s3.Sts.Actions.Count;
            _s3.Sts.AcceptedToken = token;
            Publish(config: $"[default]\nrole_arn = {SecurityTokenService.Role}\nweb_identity_token_file = {_directory["token"]}\n", token: token);
            await SyncAsync(request => request.Method == "POST" || _s3.Sts.Actions.Count > sessions);
        }

        Publish(config: $"[default]\nrole_arn = {SecurityTokenService.Role}\nsource_profile = source\n"
            + $"[profile source]\naws_access_key_id = {SecurityTokenService.SourceAccessKey}\naws_secret_access_key = x\n");
        await SyncAsync(request => request.Method == "POST" || _s3.Sts.Actions.Contains("AssumeRole"));

        async Task SyncAsync(Predicate<HttpExchange> isCurrent)
        {
            _s3.Requests.Clear();
            _s3.Intercept = request =>
            {
                request.BodyDelay = 50.Milliseconds();
                return isCurrent(request) ? null : (HttpStatusCode.BadRequest, "ExpiredToken");
            };
            await server.SyncAsync();
            Assert.That(_s3.Requests, Is.Not.Empty);
        }
    }

    [Test]
    public async Task Query_OneBlockUnreadable_ReturnsTheOthers()
    {
        await using ServerProcess server = await StartServerAsync();
        await History.WriteAsync(server, Hosts, hours: BlockHours);
        await server.SyncAsync();
        string oldest = _s3.Objects.Keys.Single(key => key.EndsWith("chunks.0", StringComparison.Ordinal));
        string promQL = $"GET /api/v1/query?query=sum(count_over_time(cpu_load[1y]))&time={History.StartSeconds + 1e7}";
        const string InfluxQL = "GET /query?db=old&q=SELECT count(load), median(load) FROM cpu";
        int blocks = 0;
        foreach ((string query, string code) in new[] { (promQL, "InvalidObjectState"), (InfluxQL, "InvalidObjectState"), (promQL, "AccessDenied") })
        {
            await History.WriteAsync(server, Hosts, firstHour: ++blocks * BlockHours, hours: BlockHours); // not cached
            await server.SyncAsync();
            _s3.Intercept = request =>
            {
                bool isOldest = request.Target.Split('?')[0].EndsWith(oldest, StringComparison.Ordinal);
                request.BodyDelay = (!isOldest && request.Headers.ContainsKey("Range") ? 500 : 0).Milliseconds();
                return isOldest ? (HttpStatusCode.Forbidden, code) : null;
            };

            Assert.That(await server.SendAsync($"{query}&partial=allow"), Does.Match($"[,\"]{blocks * BlockHours * Hosts}[,\"]").And.Contain(code));
            Assert.That((await server.TrySendAsync(promQL)).Status, Is.EqualTo(503));
            Assert.That(await server.SendAsync($"{InfluxQL} WHERE time >= {History.StartSeconds}s %2B 8d"), Does.Contain("values").And.Not.Contain(code));
        }

        _s3.Intercept = _ => null;
        Assert.That(await server.SendAsync(promQL), Does.Contain($"\"{(blocks + 1) * BlockHours * Hosts}\"").And.Not.Contain("warnings"));
    }

    [Test]
    public async Task BucketOptions_OfServerBackupAndRestore_ReachTheService()
    {
        var requests = new ConcurrentQueue<HttpExchange>();
        _s3.Intercept = request =>
        {
            requests.Enqueue(request);
            return null;
        };
        await using (ServerProcess server = await StartServerAsync(Flags("--storage-tier-")))
        {
            await History.WriteAsync(server, Hosts, hours: BlockHours);
            await server.SyncAsync();
        }

        await ToolAsync(0, ["backup", "data", "s3://backups/copies", .. Flags("--")]); // reads the tier as the file TIER describes it
        await ToolAsync(0, ["restore", "s3://backups/copies", "restored", "--addressing=virtual", "--tier=s3://backups/other", .. Flags("--tier-")]);

        HttpExchange[] puts = [.. requests.Where(request => request.Method == "PUT")];
        Assert.That(requests.Select(request => request.Headers["Host"]), Has.All.StartsWith("backups.localhost"));
        Assert.That(puts.Select(put => put.Headers["x-amz-server-side-encryption"]), Has.All.EqualTo("aws:kms"));
        Assert.That(puts.Select(put => put.Headers["x-amz-server-side-encryption-aws-kms-key-id"]), Has.All.EqualTo("alias/metrics"));
        Assert.That(
            puts.Where(put => put.Headers.GetValueOrDefault("x-amz-storage-class") == "STANDARD_IA")
                .Select(put => string.Join('/', put.Target.Split('/')[1..3])).Distinct(),
            Is.EqualTo(new[] { "tier/blocks", "copies/parts", "other/blocks" }));

        static string[] Flags(string prefix) =>
            [$"{prefix}addressing=virtual", $"{prefix}storage-class=STANDARD_IA", $"{prefix}sse=aws:kms", $"{prefix}sse-kms-key-id=alias/metrics"];
    }

    [TestCase("storage-class=DEEP_ARCHIVE", "can be read immediately")]
    [TestCase("sse-kms-key-id=alias/metrics", "requires")]
    public async Task BucketOptions_Invalid_AreRejected(string option, string message)
    {
        (int exitCode, string output) = await ServerProcess.RunAsync(
            "--data-dir", _directory["data"], "--storage-tier-url", _directory["tier"], $"--storage-tier-{option}");

        Assert.That(exitCode, Is.Not.Zero);
        Assert.That(output, Does.Contain(message));
        Assert.That(await ToolAsync(1, ["backup", "data", "s3://backups/copies", $"--{option}"]), Does.Contain(message));
    }

    private Task<ServerProcess> StartServerAsync(params string[] flags) =>
        ServerProcess.StartAsync(new ServerEnvironment(Command, _directory["socket"]), _directory["data"], ["--storage-tier-url=s3://backups/tier", .. flags]);

    private async Task<string> ToolAsync(int exitCode, string[] arguments)
    {
        string[] command = [.. Command, "dotnet", RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), .. arguments];
        using Process tool = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = _directory.Path,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        string output = string.Concat(await Task.WhenAll(tool.StandardOutput.ReadToEndAsync(), tool.StandardError.ReadToEndAsync()));
        await tool.WaitForExitAsync();
        Assert.That(tool.ExitCode, Is.EqualTo(exitCode), output);
        return output;
    }

    private void Publish(string credentials = "", string config = "", string token = "")
    {
        string version = Directory.CreateDirectory(_directory[Path.GetRandomFileName()]).FullName;
        File.WriteAllText(Path.Combine(version, "credentials"), credentials);
        File.WriteAllText(Path.Combine(version, "config"), config);
        File.WriteAllText(Path.Combine(version, "token"), token);
        File.Delete(_directory["current"]);
        Directory.CreateSymbolicLink(_directory["current"], version);
    }
}
