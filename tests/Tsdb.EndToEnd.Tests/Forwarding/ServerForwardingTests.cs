using System.Net.Http.Json;
using System.Text.Json;
using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Forwarding;

/// <summary>Forwards from one server process to another, through faults, and compares their exports.</summary>
public sealed class ServerForwardingTests
{
    private TemporaryDirectory _directory = null!;
    private Random _random = null!;

    [SetUp]
    public void CreateDirectory() => (_directory, _random) = (new TemporaryDirectory(), new Random(TestSize.Seed));

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Forward_EveryKindOfValue_FromStorageAndFromTheWal_GivesIdenticalExports([Values] bool isReleasedTarget)
    {
        await using ServerProcess target = await StartTargetAsync(isReleasedTarget);
        await using (ServerProcess earlier = await ServerProcess.StartAsync(_directory["source"]))
        {
            await WriteEveryKindAsync(earlier, Site.NowNs - (1000 * Site.IntervalNs));
        }

        await using ServerProcess source = await Site.StartAsync(_directory["source"], $"{target.Client.BaseAddress}");
        await Site.UntilSentAsync(source);
        await Exports.AssertEqualAsync(source, target, atLeast: 300);

        await WriteEveryKindAsync(source, Site.NowNs);
        await Site.UntilSentAsync(source);
        await Exports.AssertEqualAsync(source, target, atLeast: 600);
        Assert.That(await SeriesAsync(target), Is.EqualTo(await SeriesAsync(source)), "the labels that PromQL sees");
        Assert.That((await Site.StatusAsync(source)).TryGetProperty("loss", out _), Is.False, source.Output);
    }

    [Test]
    public async Task Forward_WideIntegersBesideStrings_FromStorageAndFromTheWal_AreExact()
    {
        await using ServerProcess target = await StartTargetAsync(false);
        await using (ServerProcess earlier = await ServerProcess.StartAsync(_directory["source"]))
        {
            await Site.WriteAsync(earlier, "m v=9007199254740993i 1");
            await Site.WriteAsync(earlier, "m v=\"a\" 1");
        }

        await using ServerProcess source = await Site.StartAsync(_directory["source"], $"{target.Client.BaseAddress}");
        await Site.WriteAsync(source, "m v=9007199254740995i 2\nm v=\"b\" 2\nm v=9007199254740997i 3");
        await Site.WriteAsync(source, "m v=\"c\" 3");
        await Site.UntilSentAsync(source);

        Assert.That(
            await target.Client.GetStringAsync("/query?db=plant&epoch=ns&q=SELECT v::integer, v::string FROM m"),
            Does.Contain("""[[1,9007199254740993,"a"],[2,9007199254740995,"b"],[3,9007199254740997,"c"]]"""));
        await Exports.AssertEqualAsync(source, target, atLeast: 6);
        Assert.That((await Site.StatusAsync(source)).TryGetProperty("loss", out _), Is.False, source.Output);
    }

    [Test]
    public async Task Forward_OverwrittenIntegerThatHasReplacedAString_RemovesThatAtTheTarget([Values] bool isFromStorage)
    {
        await using ServerProcess target = await StartTargetAsync(false);
        string[] forwarding = ["--forward-url", $"{target.Client.BaseAddress}", "--forward-labels", "none"];
        await Site.WriteAsync(target, "m v=\"on\" 1");
        await using (ServerProcess earlier = await ServerProcess.StartAsync(_directory["source"], isFromStorage ? [] : forwarding))
        {
            await Site.WriteAsync(earlier, "m v=\"on\" 1");
            await (isFromStorage ? Task.CompletedTask : Site.UntilSentAsync(earlier));
            await Site.WriteAsync(earlier, "m v=9007199254740993i 1\nm v=25i 1");
        }

        await using ServerProcess source = await ServerProcess.StartAsync(_directory["source"], forwarding);
        await Site.UntilSentAsync(source);

        Assert.That(await target.Client.GetStringAsync("/query?db=plant&epoch=ns&q=SELECT v::integer, v::string FROM m"), Does.Contain("[[1,25,null]]"));
    }

    [Test]
    public async Task ForwardAndExport_StringOverAnIntegerOfAMissingBlock_CarryBoth()
    {
        await using (ServerProcess earlier = await ServerProcess.StartAsync(_directory["source"]))
        {
            await Site.WriteAsync(earlier, "m v=9007199254740993i 1\nm v=9007199254740995i 2");
            (await earlier.Client.PostAsync("/api/v1/admin/tsdb/compact", content: null)).EnsureSuccessStatusCode();
        }

        string block = Directory.GetDirectories(Path.Combine(_directory["source"], "blocks")).Single();
        Directory.Move(block, _directory["away"]);
        await using (ServerProcess incomplete = await ServerProcess.StartAsync(_directory["source"]))
        {
            await Site.WriteAsync(incomplete, "m v=\"a\" 1");
        }

        Directory.Move(_directory["away"], block);
        await using ServerProcess target = await StartTargetAsync(false);
        await using ServerProcess source = await Site.StartAsync(_directory["source"], $"{target.Client.BaseAddress}");
        await Site.UntilSentAsync(source);

        Assert.That(
            await target.Client.GetStringAsync("/query?db=plant&epoch=ns&q=SELECT v::integer, v::string FROM m"),
            Does.Contain("""[[1,9007199254740993,"a"],[2,9007199254740995,null]]"""));
        Assert.That(await Exports.OfAsync(source), Has.One.Contains("9007199254740993i"));
        await Exports.AssertEqualAsync(source, target, atLeast: 3);
    }

    [Test]
    public async Task ForwardAndExport_IntegerThatAStringHasOverwritten_CarryItsFloatButNoInteger()
    {
        // The result is what a compaction of release 0.5.0 leaves.
        await using (ServerProcess earlier = await ServerProcess.StartAsync(_directory["source"], "--write-store-strings", "false"))
        {
            await Site.WriteAsync(earlier, "m v=9007199254740993i 1");
        }

        await using (ServerProcess later = await ServerProcess.StartAsync(_directory["source"]))
        {
            await Site.WriteAsync(later, "m v=\"a\" 1\nm v=9007199254740995i 2");
        }

        await using ServerProcess target = await StartTargetAsync(false);
        await using ServerProcess source = await Site.StartAsync(_directory["source"], $"{target.Client.BaseAddress}");
        await Site.UntilSentAsync(source);

        Assert.That(
            await target.Client.GetStringAsync("/query?db=plant&epoch=ns&q=SELECT v::integer, v::string FROM m"),
            Does.Contain("""[[1,null,"a"],[2,9007199254740995,null]]"""));
        Assert.That(await Exports.OfAsync(source), Has.One.Contains("9007199254740992").And.None.Contains("9007199254740992i"));
        await Exports.AssertEqualAsync(source, target, atLeast: 3);
    }

    [Test]
    public async Task Forward_OutageWithBackfillKillsARevokedTokenAndAFailover_GivesIdenticalExports()
    {
        (int hours, int kills, int devices) = (48, TestSize.Of(quick: 4, full: 10), TestSize.Of(quick: 2, full: Site.Devices));
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3]);
        await cluster.WaitUntilInSyncAsync();
        int primary = await cluster.FindPrimaryAsync();
        ServerProcess target = cluster.Servers[(primary % 3) + 1];
        target.AllowFirstToken();
        target.Client.DefaultRequestHeaders.Authorization = new("Bearer", await CreateTokenAsync(target, "boss", "read,write,admin"));
        string token = await CreateTokenAsync(target, "first", "write");
        Task<ServerProcess> StartAsync() => ServerProcess.StartAsync(
            _directory["source"], "--forward-url", $"{target.Client.BaseAddress}", "--forward-labels", "none", "--forward-token", token,
            "--storage-memtable-bytes", "4MiB");
        ServerProcess source = await StartAsync();
        try
        {
            long startNs = Site.NowNs - (hours * Site.RoundsPerHour * Site.IntervalNs);
            await Site.WriteAsync(source, Site.Rounds(startNs, 10, _random, devices));
            await Site.UntilSentAsync(source);
            (await target.Client.DeleteAsync("/api/v1/admin/tokens?name=first")).EnsureSuccessStatusCode();
            for (int hour = 0; hour < hours; hour++)
            {
                long timeNs = startNs + (hour * Site.RoundsPerHour * Site.IntervalNs);
                await Site.WriteAsync(source, Site.Rounds(timeNs, Site.RoundsPerHour, _random, devices) + Site.Oddities(timeNs, _random));
                await Site.WriteAsync(source, Site.Rounds(startNs - (_random.Next(1_000_000) * Site.IntervalNs), 5, _random, devices: 1));
                await Site.WriteAsync(source, Site.Oddities(startNs, _random));
                source = hour % (2 * hours / kills) == 5 ? await RestartAsync(source) : source;
            }

            await Site.UntilFailsAsync(source, "HTTP status 401");
            Assert.That(source.Output + await Site.StatusAsync(source) + await source.Client.GetStringAsync("/api/v1/status/flags"), Does.Not.Contain(token));
            token = await CreateTokenAsync(target, "second", "write");
            for (int kill = 0; kill < kills / 2; kill++)
            {
                source = await RestartAsync(source);
                await Site.WriteAsync(source, Site.Oddities(startNs, _random));
                await Task.Delay(_random.Next(1500));
                await (kill == 0 ? cluster.KillAsync(primary) : Task.CompletedTask);
            }

            await Site.UntilSentAsync(source);
            await Exports.AssertEqualAsync(source, target, atLeast: hours * Site.RoundsPerHour * devices);
            Assert.That((await Site.StatusAsync(source)).TryGetProperty("loss", out _), Is.False, source.Output);
        }
        finally
        {
            await source.DisposeAsync();
        }

        async Task<ServerProcess> RestartAsync(ServerProcess running)
        {
            Assert.That(running.Output, Does.Not.Contain("was deleted"), "a restart must find its WAL");
            await running.KillAsync();
            await running.DisposeAsync();
            return await StartAsync();
        }
    }

    [Test]
    public async Task Forward_ThroughNginx_SurvivesALoginPageAFalseSuccessABadGatewayAndASizeLimit()
    {
        ClientProgram.Require("nginx");
        (int port, int targetPort) = (PeerProcess.FreePort(), PeerProcess.FreePort());
        await File.WriteAllTextAsync(_directory["nginx.conf"], $$"""
            daemon off; master_process off; user {{Environment.UserName}}; pid nginx.pid; error_log stderr; events {}
            http {
                access_log off; client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path f; uwsgi_temp_path u; scgi_temp_path s;
                server {
                    listen 127.0.0.1:{{port}}; client_max_body_size 2k;
                    location = /ready { return 200; }
                    location /tsdb/ {
                        if (-f {{_directory["login"]}}) { return 200 "<html>Sign in</html>"; }
                        if (-f {{_directory["sink"]}}) { return 204; }
                        proxy_pass http://127.0.0.1:{{targetPort}}/;
                    }
                }
            }
            """);
        await File.WriteAllTextAsync(_directory["login"], "");
        await using PeerProcess nginx = await PeerProcess.StartAsync(
            ClientProgram.PathOf("nginx"), port, "/ready", "-p", _directory.Path, "-c", "nginx.conf", "-e", "stderr");
        await using ServerProcess source = await Site.StartAsync(_directory["source"], $"http://127.0.0.1:{port}/tsdb");

        await Site.WriteAsync(source, Site.Rounds(Site.NowNs, 20, _random));
        await Site.UntilFailsAsync(source, "HTTP status 200, but a write returns 204");
        File.Move(_directory["login"], _directory["sink"]);
        await Site.UntilFailsAsync(source, "HTTP status 204, but not from a TsdbServer");
        File.Delete(_directory["sink"]);
        await Site.UntilFailsAsync(source, "HTTP status 502");
        await using ServerProcess target = await ServerProcess.StartAsync(
            _directory["target"], "--listen", $"http://127.0.0.1:{targetPort}", "--anonymous", "write");
        await Site.UntilSentAsync(source);

        await Exports.AssertEqualAsync(source, target, atLeast: 2000);
        Assert.That(nginx.Output, Does.Contain("too large body"));
    }

    [Test]
    public async Task Forward_SourceDiskFull_KeepsSending()
    {
        Directory.CreateDirectory(_directory["disk"]);
        using SmallDisk disk = SmallDisk.TryMount(_directory["disk"], 64) ?? throw new IgnoreException("Mounting a small disk needs root.");
        int port = PeerProcess.FreePort();
        await using ServerProcess source = await Site.StartAsync(_directory["disk/data"], $"http://127.0.0.1:{port}");
        await Site.WriteAsync(source, Site.Rounds(Site.NowNs, 200, _random));
        await Site.UntilFailsAsync(source, "refused");

        disk.Fill();
        await using ServerProcess target = await ServerProcess.StartAsync(_directory["target"], "--listen", $"http://127.0.0.1:{port}");
        await Site.UntilSentAsync(source);

        await Exports.AssertEqualAsync(source, target, atLeast: 20_000);
    }

    [TestCase("--write-store-strings", "Write:StoreStrings", false)]
    [TestCase("--write-store-strings", "Write:StoreStrings", true)]
    [TestCase("--write-add-database-label", "Write:AddDatabaseLabel", false)]
    [TestCase("--write-add-database-label", "Write:AddDatabaseLabel", true)]
    public async Task Forward_TargetThatWouldChangeTheData_GetsNothingAndIsReported(string option, string setting, bool isReleasedTarget)
    {
        await using ServerProcess target = await StartTargetAsync(isReleasedTarget, option, "false");
        await using ServerProcess source = await Site.StartAsync(_directory["source"], $"{target.Client.BaseAddress}");

        await Site.WriteAsync(source, Site.Oddities(Site.NowNs, _random));

        await Site.UntilFailsAsync(source, $"An exact copy needs {setting}");
        Assert.That(await SeriesAsync(target), Is.Empty);
    }

    [Test]
    public async Task Forward_ReleasedTargetWithAHigherLabelLimit_IsAccepted()
    {
        await using ServerProcess target = await StartTargetAsync(isReleased: true, "--write-max-label-value-bytes", "64KiB");
        await using ServerProcess source = await Site.StartAsync(_directory["source"], $"{target.Client.BaseAddress}");

        await Site.WriteAsync(source, Site.Oddities(Site.NowNs, _random));

        await Site.UntilSentAsync(source);
        await Exports.AssertEqualAsync(source, target, atLeast: 1);
    }

    [Test]
    public async Task Forward_ThroughAReplicaOfATargetWithoutStrings_IsRefused()
    {
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync(1, "--write-store-strings", "false");
        ServerProcess replica = await cluster.StartAsync(2, "--write-store-strings", "false");
        await using ServerProcess source = await Site.StartAsync(_directory["source"], $"{replica.Client.BaseAddress}");

        await Site.WriteAsync(source, Site.Oddities(Site.NowNs, _random));

        await Site.UntilFailsAsync(source, "An exact copy needs Write:StoreStrings");
    }

    [Test]
    public async Task Forward_ToItself_IsRefusedAndReported()
    {
        string url = $"http://127.0.0.1:{PeerProcess.FreePort()}";
        await using ServerProcess source =
            await ServerProcess.StartAsync(_directory["source"], "--listen", url, "--forward-url", url, "--forward-labels", "site=a");

        await Site.WriteAsync(source, "m v=1");

        await Site.UntilFailsAsync(source, "The target is the source itself");
        Assert.That(await SeriesAsync(source), Has.Exactly(1).Items);
    }

    [Test]
    public async Task Forward_AfterAChangeOfTheUrl_StillReportsTheLosses()
    {
        await using (ServerProcess target = await ServerProcess.StartAsync(_directory["target"], "--storage-retention", "1d"))
        await using (ServerProcess source = await Site.StartAsync(_directory["source"], $"{target.Client.BaseAddress}"))
        {
            await Site.WriteAsync(source, "m v=1 1700000000000000123");
            await Site.UntilAsync(source, status => status.TryGetProperty("loss", out _));
            await source.TerminateAsync();
            await source.WaitForExitAsync();
        }

        await using ServerProcess changed = await Site.StartAsync(_directory["source"], $"http://127.0.0.1:{PeerProcess.FreePort()}");

        JsonElement loss = (await Site.StatusAsync(changed)).GetProperty("loss");
        Assert.That($"{loss.GetProperty("values")} {loss.GetProperty("to")}", Does.StartWith("1 2023-11-14T22:13:20.0000002"));
    }

    [TestCase("--forward-url http://user:hunter2@127.0.0.1:1", "must have no user, password")]
    [TestCase("--forward-url user:hunter2@central", "must start with http")]
    [TestCase("--forward-url http://127.0.0.1:1", "needs Forward:Labels")]
    [TestCase("--forward-url http://127.0.0.1:1 --forward-labels db=a", "cannot add db")]
    [TestCase("--forward-url http://127.0.0.1:1 --forward-labels site", "site=a")]
    [TestCase("--forward-url http://127.0.0.1:1 --forward-match rate(a[1m])", "not a series selector")]
    [TestCase("--forward-url http://127.0.0.1:1 --cluster-listen 127.0.0.1:0 --follow 127.0.0.1:1", "member of a cluster or a standby")]
    public async Task Start_InvalidSettings_SaysWhyWithoutThePassword(string arguments, string reason)
    {
        (int exitCode, string output) = await ServerProcess.RunAsync(["--data-dir", _directory["source"], .. arguments.Split(' ')]);

        Assert.That(exitCode, Is.Not.Zero);
        Assert.That(output, Does.Contain(reason).And.Not.Contain("hunter2"));
    }

    private static async Task<string> CreateTokenAsync(ServerProcess server, string name, string allow)
    {
        using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/admin/tokens?name={name}&allow={allow}", null);
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>()).GetProperty("data").GetProperty("secret").ToString();
    }

    private static async Task<string[]> SeriesAsync(ServerProcess server) =>
    [
        .. (await server.Client.GetFromJsonAsync<JsonElement>("/api/v1/series?match[]={__name__=~\".%2B\"}&start=0&end=4000000000")).GetProperty("data")
            .EnumerateArray().Select(series => series.ToString()).Order(StringComparer.Ordinal),
    ];

    private async Task WriteEveryKindAsync(ServerProcess server, long timeNs)
    {
        using var statements = new FormUrlEncodedContent([new("q", "CREATE DATABASE shop WITH NAME raw; "
            + "CREATE RETENTION POLICY years ON shop DURATION INF REPLICATION 1 DEFAULT")]);
        (await server.Client.PostAsync("/query", statements)).EnsureSuccessStatusCode();
        await Site.WriteAsync(server, Site.Rounds(timeNs, 3, _random) + Site.Oddities(timeNs, _random) + Site.Oddities(timeNs, _random));
        await Site.WriteAsync(server, $"plain value=-0,tiny=5e-324,huge=1.7976931348623157e308,low=-9223372036854775808i {timeNs}\nold v=1 -1", "");
        await Site.WriteAsync(server, $"a b_c=1 {timeNs}\na_b c=2i {timeNs}\nquery,db=orders,exported_db=x calls=1i {timeNs}", "db=shop");
        await Site.WriteAsync(
            server, $"sp\\ ace\\,,t\\=g=v\\ \\,ü f\\ 1=\"\",both=1 {timeNs}\nsp\\ ace\\,,t\\=g=v\\ \\,ü both=\"s\" {timeNs}", "db=shop&rp=raw");
        await Site.WriteAsync(server, $"prometheus up=1 {timeNs}\nlong text=\"{new string('x', 600_000)}\" {timeNs}", "db=my%20shop&rp=undeclared");
        await Site.WriteAsync(server, $"long other=\"{new string('y', 600_000)}\" {timeNs}", "db=my%20shop&rp=undeclared");
        await Site.WriteAsync(server, $"changes v=1i {timeNs - 86_400_000_000_000}\nchanges v=true {timeNs - 43_200_000_000_000}", $"db=types{timeNs}");
        using var metrics = new StringContent($"scraped{{job=\"a\\nb\"}} 1.5 {timeNs / 1_000_000}\nscraped{{db=\"orders\"}} 2 {timeNs / 1_000_000}\n");
        (await server.Client.PostAsync("/api/v1/import/prometheus", metrics)).EnsureSuccessStatusCode();
    }

    private Task<ServerProcess> StartTargetAsync(bool isReleased, params string[] arguments)
    {
        string? released = !isReleased ? null : Environment.GetEnvironmentVariable("TSDB_OLD_SERVER_DIR") is { Length: > 0 } directory
            ? directory
            : throw new IgnoreException("TSDB_OLD_SERVER_DIR does not name the directory of the previous release's server.");
        return ServerProcess.StartAsync(new ServerEnvironment([], _directory["socket"]) { ProgramDirectory = released }, _directory["target"], arguments);
    }
}
