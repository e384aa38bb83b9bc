using System.Collections.Concurrent;
using System.Diagnostics;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Runs an application with metrics under a heap limit of 384 MiB, of which it uses 100 MiB itself.</summary>
[Platform("Linux")]
public sealed class GuestApplicationTests
{
    private const string Program = """
        using Tsdb;
        using Tsdb.Embedded;

        byte[][] cache = [.. Enumerable.Range(0, 100).Select(_ => new byte[1 << 20])];
        var builder = WebApplication.CreateBuilder(args);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddTimeSeriesDatabase().AddTsdbMetrics(o => o.Interval = TimeSpan.FromSeconds(0.5));
        await using var app = builder.Build();
        app.MapGet("/", () => $"{cache.Length + Random.Shared.GetItems<byte>([1], 200_000).Length}");
        app.MapGet("/write", (ITsdb db, string metric, int series, int samples) =>
        {
            var now = DateTimeOffset.UtcNow;
            var noise = new Random(1);
            for (int id = 0; id < series; id++)
            {
                var labels = Tsdb.Model.Labels.LabelSet.Of(("__name__", metric), ("id", $"{id}"));
                for (int i = samples; i > 0; i--) db.Write(labels, now.AddSeconds(-200 - i), metric == "filler" ? noise.NextDouble() : i % 100);
            }

            return db.SyncAsync();
        });
        app.MapGet("/select", async (TimeSeriesDatabase db, string metric) =>
            string.Join(' ', await db.SelectAsync(metric).Select(s => $"{s.Samples.Count}:{s.Samples.Sum(x => x.Value)}").ToListAsync()));
        app.MapGet("/promql", (ITsdb db, string q) => Try(() => db.QueryAsync(q)));
        app.MapGet("/influxql", (ITsdb db, string q) => Try(() => db.QueryInfluxQLAsync(q)));
        app.MapHealthChecks("/health");
        app.MapTsdb().AllowAnonymous();
        await app.StartAsync();
        Console.Error.WriteLine(app.Urls.Single());
        await Console.In.ReadToEndAsync();
        await app.StopAsync();

        static async Task<IResult> Try(Func<Task> query)
        {
            try { await query(); return Results.Ok(); }
            catch (Tsdb.Model.Errors.TsdbException error) { return Results.Text(error.Message, statusCode: 422); }
        }
        """;

    // Far beyond the memory, and just within it, so that only the copy or the response is too large.
    private static readonly string[] Runaways =
    [
        .. from query in (string[])["wide[100s:10ms]", "wide[100s:200ms]", "rows[60d]", "rows[10d]", "max_over_time(wide[1d:1s])"]
           from route in (string[])["promql?q=", "tsdb/api/v1/query?query="]
           select route + Uri.EscapeDataString(query),
        .. from query in (string[])
           [
               "SELECT * FROM rows", "SELECT value FROM rows LIMIT 1500000", "SELECT median(value) FROM rows",
               "SELECT mean(value) FROM wide WHERE time > now() - 1d GROUP BY time(1s), *",
           ]
           from route in (string[])["influxql?q=", "tsdb/query?db=tsdb&q="]
           select route + Uri.EscapeDataString(query),
    ];

    private TemporaryDirectory? _directory;

    [OneTimeSetUp]
    public async Task BuildAsync()
    {
        LongForm.Require();
        _directory = new TemporaryDirectory();
        string server = Path.GetDirectoryName(RepositoryPaths.ProgramOf("src/Tsdb.Server", "Tsdb.Server.dll"))!;
        await File.WriteAllTextAsync(_directory["Program.cs"], Program);
        await File.WriteAllTextAsync(_directory["guest.csproj"], $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup>
                <Reference Include="{server}/*.dll" Exclude="{server}/Tsdb.Server.dll" />
              </ItemGroup>
            </Project>
            """);
        await DotnetCommand.RunAsync(_directory.Path, "build", "-c", "Release", "-o", _directory["out"]);
    }

    [OneTimeTearDown]
    public void Delete() => _directory?.Dispose();

    [Test]
    public async Task Requests_DuringRunawayQueriesAFullDiskAndAnOverlappedRestart_NeverFail()
    {
        using SmallDisk disk = SmallDisk.TryMount(_directory!["disk"], mebibytes: 256) ?? throw new IgnoreException("Needs permission to mount a tmpfs.");
        using Instance old = await Instance.StartAsync(_directory, "disk/data");
        await old.ExpectAsync("write?metric=wide&series=4000&samples=1");
        await old.ExpectAsync("write?metric=rows&series=1&samples=4000000");

        Instance serving = old;
        var own = new ConcurrentDictionary<string, int>();
        var queries = new ConcurrentDictionary<string, int>();
        using var stop = new CancellationTokenSource();
        Task[] load =
        [
            .. Enumerable.Range(0, 4).Select(_ => RepeatAsync(_ => "", own)),
            .. Enumerable.Range(0, 4).Select(worker => RepeatAsync(round => Runaways[((worker * 4) + round) % Runaways.Length], queries)),
        ];
        try
        {
            await Eventually.HoldsAsync(() => Task.FromResult(queries.Values.Sum() >= 2 * Runaways.Length), Eventually.MaxWait, () => "Too few queries.");
            disk.Fill();
            await old.UseUpTheWalAsync();
            using Instance next = await Instance.StartAsync(_directory, "disk/data");
            await next.WaitForAsync("tsdb/api/v1/labels", "in use by another process");
            Volatile.Write(ref serving, next);
            await Eventually.HoldsAsync(() => Task.FromResult(next.Callers == load.Length), Eventually.MaxWait, () => "The load did not move.");
            await old.StopAsync();
            await next.UseUpTheWalAsync();
            disk.Free();
            await next.WaitForAsync("health", "Healthy");
            await next.WaitForAsync("tsdb/api/v1/query?query=count(last_over_time(wide[1h]))", "\"4000\"");
            await stop.CancelAsync();
            await Task.WhenAll(load);
            await next.StopAsync();
        }
        finally
        {
            await stop.CancelAsync();
        }

        await TestContext.Out.WriteLineAsync($"Own requests: {string.Join(", ", own)}. Queries: {string.Join(", ", queries)}.");
        Assert.That(own.Keys, Is.EqualTo(new[] { "200" }));
        Assert.That(queries.Keys, Is.SubsetOf(new[] { "200", "422", "503" }).And.Contain("422"));

        async Task RepeatAsync(Func<int, string> path, ConcurrentDictionary<string, int> outcomes)
        {
            Instance? last = null;
            for (int round = 0; !stop.IsCancellationRequested; round++)
            {
                Instance target = Volatile.Read(ref serving);
                _ = target != last ? Interlocked.Increment(ref target.Callers) : 0;
                last = target;
                outcomes.AddOrUpdate((await target.GetAsync(path(round))).Status, 1, (_, count) => count + 1);
                await Task.Delay(5);
            }
        }
    }

    [Test]
    public async Task SelectAsync_SeriesOfHalfTheHeap_ComesWhole()
    {
        using Instance app = await Instance.StartAsync(_directory!, "long");
        await app.ExpectAsync("write?metric=sensor&series=1&samples=12000000");
        Assert.That(await app.ExpectAsync("select?metric=sensor"), Is.EqualTo("12000000:594000000"));
        await app.StopAsync();
    }

    private sealed class Instance(Process process, Uri url) : IDisposable
    {
        public int Callers; // the load loops that have switched to this instance

        private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = url, Timeout = Eventually.MaxWait };
        private readonly Task<string> _log = process.StandardOutput.ReadToEndAsync();

        public static async Task<Instance> StartAsync(TemporaryDirectory directory, string data)
        {
            var start = new ProcessStartInfo("dotnet", [directory["out/guest.dll"], "--urls=http://127.0.0.1:0", $"--Tsdb:DataDirectory={data}"])
            {
                WorkingDirectory = directory.Path,
                Environment = { ["DOTNET_GCHeapHardLimit"] = "0x18000000" },
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            };
            Process process = Process.Start(start)!;
            string? line = await process.StandardError.ReadLineAsync();
            Assert.That(line, Does.StartWith("http"));
            return new Instance(process, new Uri(line!));
        }

        // Returns the status, or the error of the connection, and the start of the body.
        public async Task<(string Status, string Body)> GetAsync(string path)
        {
            try
            {
                using HttpResponseMessage response = await _client.GetAsync(new Uri(path, UriKind.Relative));
                byte[] body = await response.Content.ReadAsByteArrayAsync();
                return ($"{(int)response.StatusCode}", System.Text.Encoding.UTF8.GetString(body, 0, Math.Min(body.Length, 1000)));
            }
            catch (HttpRequestException error)
            {
                return ($"{path}: {error.Message}", "");
            }
        }

        public async Task<string> ExpectAsync(string path)
        {
            (string status, string body) = await GetAsync(path);
            Assert.That(status, Is.EqualTo("200"), body);
            return body;
        }

        public Task WaitForAsync(string path, string expected) => Eventually.HoldsAsync(
            async () => (await GetAsync(path)).Body.Contains(expected, StringComparison.Ordinal), Eventually.MaxWait, () => $"{path} lacks {expected}.");

        // The WAL is preallocated, so small writes still succeed on a full disk.
        public async Task UseUpTheWalAsync()
        {
            await Eventually.HoldsAsync(
                async () => (await GetAsync("write?metric=filler&series=100&samples=2000")).Status != "200", Eventually.MaxWait, () => "Writes succeed.");
            await WaitForAsync("health", "Degraded");
        }

        public async Task StopAsync()
        {
            process.StandardInput.Close();
            string log = await _log.WaitAsync(Eventually.MaxWait) + await process.StandardError.ReadToEndAsync();
            await process.WaitForExitAsync();
            Assert.That((process.ExitCode, log.Contains(nameof(OutOfMemoryException), StringComparison.Ordinal)), Is.EqualTo((0, false)), log);
        }

        public void Dispose()
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
            _client.Dispose();
        }
    }
}
