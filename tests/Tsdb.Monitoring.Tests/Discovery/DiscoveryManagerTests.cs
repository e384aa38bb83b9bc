using System.Diagnostics.Metrics;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Tests.Http;
using Tsdb.Rules;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Monitoring.Tests.Discovery;

public sealed class DiscoveryManagerTests
{
    [Test]
    public void Read_Sections_AreValidatedAsByPrometheus()
    {
        using var bench = new ClientBench();
        string[] valid =
        [
            "consul_sd_configs: []", "dns_sd_configs: [{names: [a], type: mx, port: 1}]",
            Selector("label: 'a.io/b==c, !d,e notin (f,),g>1,h=', field: 'a!=b,c==d\\,e'"),
            "kubernetes_sd_configs: [{role: pod, attach_metadata: {node: true}, selectors: [{role: node}]}]",
        ];
        string[] invalid =
        [
            "consul_sd_configs: [{}]", "file_sd_configs: [~]", "file_sd_configs: [{files: ['*/a.json']}]", "dns_sd_configs: [{names: [a], type: A}]",
            "dns_sd_configs: [{names: [a], type: TXT, port: 1}]", "http_sd_configs: [{url: 'http://'}]", "static_configs: [~]",
            Selector("label: 'a in b'"), Selector("label: 'a=b c'"), Selector("label: 'a,'"), Selector("field: a"), Selector("field: a=b=c"),
            "kubernetes_sd_configs: [{role: pod, selectors: [{role: node}]}]", "kubernetes_sd_configs: [{role: pod, selectors: [{role: pod}, {role: pod}]}]",
            "kubernetes_sd_configs: [{role: pod, bearer_token: t}]", "kubernetes_sd_configs: [{role: pod, api_server: a, kubeconfig_file: b}]",
        ];

        Assert.That(valid.Concat(invalid).Where(IsValid), Is.EqualTo(valid));

        static string Selector(string keys) => $"kubernetes_sd_configs: [{{role: pod, selectors: [{{role: pod, {keys}}}]}}]";

        bool IsValid(string yaml)
        {
            try
            {
                return bench.Read(yaml, DiscoveryConfigs.Read) is not null;
            }
            catch (ConfigurationException)
            {
                return false;
            }
        }
    }

    [Test]
    public void ReadFile_PrometheusFiles_AreValidAsNamed()
    {
        using var bench = new ClientBench();
        string[] paths = Directory.GetFiles(
            Path.Combine(RepositoryPaths.ConformanceWith("scrape/file-sd")
                ?? throw new IgnoreException(RepositoryPaths.NoConformanceData), "scrape", "file-sd"));
        Assert.That(paths, Is.Not.Empty);
        foreach (string name in paths.Select(path => Path.GetFileName(path)))
        {
            bench.Write(name, File.ReadAllText(Path.Combine(Path.GetDirectoryName(paths[0])!, name)));
            Assert.That(
                () => FileDiscoveryConfig.ReadFile(bench.Services.Files, Path.Combine(ClientBench.Directory, name)),
                name.StartsWith("valid", StringComparison.Ordinal) ? Is.Not.Empty : Throws.InstanceOf<IOException>(), name);
        }
    }

    [TestCase("t.json")]
    [TestCase("t.yml")]
    public void ReadFile_OtherEncodings_AreDecodedOrRejected(string name)
    {
        using var directory = new TemporaryDirectory();

        Assert.That(Read("utf-16").Single().Labels["city"], Is.EqualTo("Köln"));
        Assert.That(() => Read("latin1"), Throws.TypeOf<IOException>().With.Message.EndsWith($"{name}: byte 41 is not valid UTF-8"));

        IReadOnlyList<TargetGroup> Read(string encoding)
        {
            File.WriteAllText(directory[name], """[{"targets": ["a"], "labels": {"city": "Köln"}}]""", System.Text.Encoding.GetEncoding(encoding));
            return FileDiscoveryConfig.ReadFile(PhysicalFileSystem.Instance, directory[name]);
        }
    }

    [Test]
    public async Task Files_ChangeBreakAndVanish_OnlyValidContentTakesEffect()
    {
        await using var bench = new DiscoveryBench();
        bench.Host.Write("a.json", """[{"targets": ["a:1"], "labels": {"x": "y"}}]""");
        bench.Apply("file_sd_configs: [{files: ['*.json', '*.yml']}]");
        await bench.UntilAsync(() => bench.Manager.HasReported("0"));
        Assert.That(bench.Targets(), Is.EqualTo([$"a:1 __meta_filepath={Path.Combine(ClientBench.Directory, "a.json")} x=y"]));
        TargetGroup first = bench.Manager.GroupsOf("0")[0];

        bench.Host.Write("a.json", """[{"targets": [1]}]""");
        bench.Host.Write("b.yml", "- targets: [b]");
        await bench.UntilAsync(() => bench.Addresses() is "a:1 b" && bench.Errors() is not "");
        bench.Host.Write("b.yml", "- targets: [c]");
        await bench.UntilAsync(() => bench.Addresses() is "a:1 c");
        Assert.That(bench.Manager.GroupsOf("0")[0], Is.SameAs(first));
        Assert.That(bench.Host.Log, Has.Exactly(1).Items.And.All.Contains("a.json: a target must be a string"));

        bench.Host.Services.Files.DeleteFile(Path.Combine(ClientBench.Directory, "a.json"));
        await bench.UntilAsync(() => bench.Addresses() is "c" && bench.Errors() is "");
    }

    [Test]
    public async Task Apply_ChangedSets_ShareProvidersAndKeepFormerGroupsUntilTheNewOnesReport()
    {
        await using var bench = new DiscoveryBench();
        var ready = new TaskCompletionSource();
        await using var server = new RawHttpServer(async request =>
        {
            await ready.Task.WaitAsync(request.Stop);
            await request.RespondAsync("""[{"targets": ["h"]}]""");
        });
        string http = $"http_sd_configs: [{{url: '{server.Url}', refresh_interval: 1d}}]";
        bench.Apply("static_configs: [{targets: [a]}, {targets: [b]}]");
        TargetGroup first = bench.Manager.GroupsOf("0")[0];

        bench.Apply("static_configs: [{targets: [a]}, {targets: [c]}]");
        Assert.That(bench.Addresses(), Is.EqualTo("a c"));
        Assert.That(bench.Manager.GroupsOf("0")[0], Is.SameAs(first));

        bench.Apply(http, http);
        bench.Apply(http, http);
        Assert.That((bench.Addresses(), bench.Addresses(1), bench.Manager.HasReported("0")), Is.EqualTo(("a c", "", false)));

        var changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        bench.Manager.Changed += () => changed.TrySetResult();
        ready.SetResult();
        await changed.Task;
        bench.Apply(http, http, http);
        Assert.That((bench.Addresses(), bench.Addresses(2), server.Requests.Count), Is.EqualTo(("h", "h", 1)));
    }

    [Test]
    public async Task Http_BadResponses_KeepTheLastTargetsAndAreCounted()
    {
        var time = new ObservedTime();
        await using var bench = new DiscoveryBench(time);
        Dictionary<string, long> metrics = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == bench.Host.Services.Meter)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => metrics[instrument.Name] = metrics.GetValueOrDefault(instrument.Name) + value);
        listener.Start();
        Func<RawRequest, Task> answer = request => request.RespondAsync("""[{"targets": ["a"]}]""");
        await using var server = new RawHttpServer(request => answer(request));
        bench.Apply($"http_sd_configs: [{{url: 'http://u:hush@127.0.0.1:{server.Port}/sd', refresh_interval: 1d}}]");
        await bench.UntilAsync(() => bench.Manager.HasReported("0"));
        (Func<RawRequest, Task>, string)[] faults =
        [
            (request => request.RespondAsync("[]", 500), "HTTP status 500"),
            (request => request.RespondAsync("[]", header: "Content-Type: text/html"), "instead of application/json"),
            (request => request.RespondAsync("[null]"), "must be an object"),
            (request => request.RespondAsync("""[{"target": []}]"""), "unknown member"),
            (request => request.RespondAsync(new string('[', 1000)), "invalid JSON"),
            (SendEndlesslyAsync, "the response is larger than"),
            (_ => Task.Run(() => time.Advance(TimeSpan.FromDays(1))), "timed out"),
        ];

        int timers = 2; // each round has a timeout and then a pause
        foreach ((Func<RawRequest, Task> fault, string error) in faults)
        {
            answer = fault;
            await bench.UntilAsync(() => time.TimerCount == timers);
            timers += 2;
            time.Advance(TimeSpan.FromDays(1));
            await bench.UntilAsync(() => bench.Errors().Contains(error, StringComparison.Ordinal));
        }

        listener.RecordObservableInstruments();
        Assert.That(bench.Targets(), Is.EqualTo([$"a __meta_url=http://u:xxxxx@127.0.0.1:{server.Port}/sd"]));
        Assert.That(server.Requests.First()["X-Prometheus-Refresh-Interval-Seconds"], Is.EqualTo("86400"));
        Assert.That(bench.Host.Log, Has.None.Contains("hush"));
        Assert.That(metrics["prometheus_sd_refresh_failures"], Is.AtLeast(faults.Length));
        Assert.That(metrics["prometheus_sd_discovered_targets"], Is.EqualTo(1));

        static async Task SendEndlesslyAsync(RawRequest request)
        {
            await request.WriteAsync("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n");
            for (byte[] zeros = new byte[1 << 20]; ;)
            {
                await request.Stream.WriteAsync(zeros, request.Stop);
            }
        }
    }

    private sealed class ObservedTime : FakeTimeProvider
    {
        private int _timerCount;

        public int TimerCount => Volatile.Read(ref _timerCount);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            Interlocked.Increment(ref _timerCount);
            return timer;
        }
    }
}
