using System.Text.RegularExpressions;
using Tsdb.Ingest.Otlp;
using static Tsdb.Embedded.Tests.OtlpHarness;

namespace Tsdb.Embedded.Tests;

/// <summary>Distinct streams that map to one series are kept apart, and a sender that restarts keeps its series.</summary>
public sealed class OtlpCollisionTests
{
    [TestCase(Gauge, "'asInt':{0}", "m")]
    [TestCase(Counter, "'asInt':{0}", "m_total")]
    [TestCase(Histogram, "'count':{0}", "m_count")]
    [TestCase(Exponential, "'count':{0},'zeroCount':{0}", "m")]
    [TestCase(Summary, "'count':{0}", "m_count")]
    public async Task Write_HostsWithoutService_KeepTheirSeriesWhicheverIsFirstAfterARestart(string kind, string fields, string name)
    {
        await using OtlpHarness bed = await OpenAsync();
        string Host(int host, int second) => Resource($"host.name={host}", kind, Point(0, second, string.Format(null, fields, host)));

        List<OtlpReport> reports = [await bed.WriteAsync(Host(1, 60), Host(2, 60), Host(3, 60)), await bed.WriteAsync(Host(3, 60))];
        await bed.Database.CompactAsync();
        await bed.RestartAsync();
        reports.Add(await bed.WriteAsync(Host(3, 120), Host(2, 120), Host(1, 120)));

        Assert.That(reports.Select(report => report.Message), Has.All.Empty);
        Assert.That(
            (await ReadAsync(bed)).Where(series => series.Split(':', '{')[0] == name),
            Is.EqualTo([$"{name}: 60=1 120=1", $"{name}{{host_name='2',*}}: 60=2 120=2", $"{name}{{host_name='3',*}}: 60=3 120=3"]));
    }

    // Each point is sender:start:time:value. A start of - is absent.
    [TestCase("host.name=a", "host.name=b", "A:-:0:1000 B:-:30:0 A:-:60:1060 B:-:90:60",
        "m_total: 0=1000 60=1060; m_total{host_name='b',*}: 30=0 90=60", TestName = "hosts without a service")]
    [TestCase("service.name=s,host.name=a", "service.name=s,host.name=b", "A:-:0:0 B:-:30:1000 A:-:60:60 B:-:90:1060",
        "m_total{host_name='b',job='s',*}: 30=1000 90=1060; m_total{job='s'}: 0=0 60=60", TestName = "a replica with a higher total")]
    [TestCase("service.name=s,host.name=a", "service.name=s,host.name=b", "A:-:0:1000 B:-:30:0 A:-:60:1060 B:-:90:60 A:-:120:1120",
        "m_total{host_name='a',job='s',*}: 60=1060 120=1120; m_total{job='s'}: 0=1000 30=0 90=60", TestName = "a replica that looks like a restart")]
    [TestCase("service.name=s,process.pid=1", "service.name=s,process.pid=2", "A:-9000:0:5 B:-8000:30:1000 A:-9000:60:6",
        "m_total{job='s',*}: 30=1000; m_total{job='s'}: 0=5 60=6", TestName = "processes that have both run for long")]
    [TestCase("service.name=s,process.pid=1", "service.name=s,process.pid=2", "A:0:60:1 B:70:130:5 B:70:190:6",
        "m_total{job='s'}: 60=1 130=5 190=6", TestName = "a restart")]
    [TestCase("process.pid=1", "process.pid=2", "A:-:60:1 B:-:130:5 B:-:190:6", "m_total: 60=1 130=5 190=6", TestName = "a restart without start times")]
    [TestCase("service.name=s,host.name=a", "service.name=s,host.name=b", "A:-9000:60:30 B:50:110:5 B:50:170:6",
        "m_total{job='s'}: 60=30 110=5 170=6", TestName = "a rolling deployment")]
    [TestCase("service.name=s,host.name=a", "service.name=s,host.name=b", "A:-9000:60:100 B:-100:70:5000 A:-9000:120:101",
        "m_total{host_name='b',job='s',*}: 70=5000; m_total{job='s'}: 60=100 120=101", TestName = "a new host with a higher total")]
    [TestCase("service.name=s,host.name=a", "service.name=s,host.name=b", "B:70:130:5 A:0:60:9 B:70:190:6",
        "m_total{job='s'}: 60=9 130=5 190=6", TestName = "a late export of the predecessor")]
    [TestCase("service.name=s,service.version=1", "service.name=s,service.version=2", "A:0:60:9 B:70:130:5 A:140:200:1",
        "m_total{job='s'}: 60=9 130=5 200=1", TestName = "a rollback")]
    [TestCase("host.name=a,os.version=1", "host.name=a,os.version=2", "A:-9000:60:900 B:-9001:130:970",
        "m_total: 60=900 130=970", TestName = "a Collector that continues the host's counter")]
    public async Task Write_TwoSenders_AreSeparatedOnlyIfBothRun(string a, string b, string points, string expected)
    {
        await using OtlpHarness bed = await OpenAsync();
        foreach (string[] parts in points.Split(' ').Select(point => point.Split(':')))
        {
            string point = Point(parts[1] == "-" ? null : int.Parse(parts[1], null), int.Parse(parts[2], null), $"'asInt':{parts[3]}");
            Assert.That((await bed.WriteAsync(Resource(parts[0] == "A" ? a : b, Counter, point))).Message, Is.Empty);
        }

        Assert.That(string.Join("; ", await ReadAsync(bed)), Is.EqualTo(expected));
    }

    [Test]
    public async Task Write_SeparatedHostThatRestarts_ContinuesItsSeries(
        [Values(Counter, Gauge)] string kind, [Values("process.pid", "container.id")] string id, [Values] bool restartsServer)
    {
        await using OtlpHarness bed = await OpenAsync();
        Task<OtlpReport> Send(string host, int process, int start, int second, int value) =>
            bed.WriteAsync(Resource($"service.name=s,host.name={host},{id}={process}", kind, Point(kind == Gauge ? null : start, second, $"'asInt':{value}")));

        await Send("a", 1, -1000, 60, 100);
        await Send("b", 1, -900, 60, 5000);
        if (restartsServer)
        {
            await bed.RestartAsync();
        }

        await Send("b", 2, 70, 110, 1);
        await Send("a", 1, -1000, 120, 101);
        await Send("b", 2, 70, 170, 2);

        string name = kind == Gauge ? "m" : "m_total";
        Assert.That(await ReadAsync(bed), Is.EqualTo([$"{name}{{host_name='b',job='s',*}}: 60=5000 110=1 170=2", $"{name}{{job='s'}}: 60=100 120=101"]));
    }

    [Test]
    public async Task Write_TwoProcessesOnEachOfTwoHosts_KeepTheirSeriesAfterARestart()
    {
        await using OtlpHarness bed = await OpenAsync();
        string Process(int pid, int second) => Resource($"host.name={(pid < 3 ? 'a' : 'b')},process.pid={pid}", Gauge, Point(0, second, $"'asInt':{pid}"));

        await bed.WriteAsync(Process(1, 60), Process(2, 60), Process(3, 60), Process(4, 60));
        await bed.RestartAsync();
        await bed.WriteAsync(Process(4, 120), Process(3, 120), Process(2, 120), Process(1, 120));

        Assert.That(
            await ReadAsync(bed),
            Is.EqualTo(["m: 60=1 120=1", "m{host_name='a',*}: 60=2 120=2", "m{host_name='b',*}: 60=3 120=3", "m{host_name='b',*}: 60=4 120=4"]));
        Assert.That(await bed.ReadAsync(), Does.Contain("otel_stream='40f01e3800000000'"), "The label is stored, so it must be the same in every release.");
    }

    // Each point is start:time:value.
    [TestCase("-1000:0:100 -900:7:5000 -1000:60:101 -900:67:5001", 2, "0=100 60=101", TestName = "replicas")]
    [TestCase("-900:0:100 -1000:7:5000 -900:60:101 -1000:67:5001", 2, "0=100 60=101", TestName = "replicas, the younger first")]
    [TestCase("-900:0:5000 -899:7:100 -900:60:5001 -899:67:101", 2, "0=5000 60=5001", TestName = "replicas that started together")]
    [TestCase("-1000:0:100 -900:7:50 -900:310:51", 1, "0=100 310=51", TestName = "a replica that outlives the other")]
    [TestCase("-1000:60:100 50:110:1 -1000:120:101 50:170:2", 1, "60=100 110=1 170=2", TestName = "a rolling deployment of equal resources")]
    [TestCase("-1000:0:100 70:130:1 -1000:60:101 -1000:0:100 70:130:1 70:190:2", 0, "0=100 60=101 130=1 190=2", TestName = "a restart, a late batch, retries")]
    [TestCase("59:130:1 -1000:60:101 59:190:2", 0, "60=101 130=1 190=2", TestName = "a late batch that ends just after the next start")]
    [TestCase("-900:0:1 -901:60:2 -900:180:4 -901:120:3", 0, "0=1 60=2 120=3 180=4", TestName = "a start time that drifts")]
    public async Task Write_EqualResources_AreRejectedOnlyIfBothRun(string points, int rejected, string expected)
    {
        await using OtlpHarness bed = await OpenAsync();
        List<OtlpReport> reports = [];
        foreach (int[] parts in points.Split(' ').Select(point => point.Split(':').Select(part => int.Parse(part, null)).ToArray()))
        {
            reports.Add(await bed.WriteAsync(Resource("service.name=s", Counter, Point(parts[0], parts[1], $"'asInt':{parts[2]}"))));
        }

        Assert.That(await bed.ReadAsync(), Is.EqualTo($"m_total{{job='s'}}: {expected}"));
        Assert.That(reports.Select(report => report.Message).Where(text => text != ""), Has.Exactly(rejected).Items.And.All.Contains("service.instance.id"));
    }

    [Test]
    public async Task Write_SeparatedHost_KeepsTheLabelsOfItsOtherSeries()
    {
        await using OtlpHarness bed = await OpenAsync();
        string Disk(string name, int second) => Point(0, second, $"'asInt':1,{Attributes($"disk={name}")}");
        foreach (int second in (int[])[60, 120])
        {
            await bed.WriteAsync(Resource("host.name=a", Gauge, Disk("x", second)), Resource("host.name=b", Gauge, $"{Disk("x", second)},{Disk("y", second)}"));
            await bed.RestartAsync();
        }

        // The label is stored, so its value must be the same in every release.
        Assert.That(
            await bed.ReadAsync(),
            Is.EqualTo("m{disk='x',host_name='b',otel_stream='24e70e70'}: 60=1 120=1; m{disk='x'}: 60=1 120=1; m{disk='y'}: 60=1 120=1"));
    }

    [Test]
    public async Task Write_ReorderedAttributes_AreOneStream()
    {
        await using OtlpHarness bed = await OpenAsync();
        await bed.WriteAsync(Resource("service.name=s,process.pid=1", Counter, Point(0, 60, $"'asInt':1,{Attributes("a=1,b=2")}")));
        await bed.WriteAsync(Resource("process.pid=1,service.name=s", Counter, Point(0, 60, $"'asInt':1,{Attributes("b=2,a=1")}")));
        Assert.That(await bed.ReadAsync(), Is.EqualTo("m_total{a='1',b='2',job='s'}: 60=1"));
    }

    [TestCase("host.name=b", "", true, "m{host_name='a'}: 60=1; m{host_name='b'}: 60=2")]
    [TestCase("host.name=a", "'name':'x','version':'2','attributes':[{'key':'k.l','value':{'intValue':3}}]", false,
        "m: 60=1; m{otel_scope_k_l='3',otel_scope_name='x',otel_scope_version='2'}: 60=2")]
    public async Task Write_WithPromotedLabels_NeedsNoOthers(string resource, string scope, bool promotesHost, string expected)
    {
        var options = new OtlpOptions { PromoteResourceAttributes = promotesHost ? ["host.name"] : [], PromoteScopeMetadata = !promotesHost };
        await using OtlpHarness bed = await OpenAsync(options);
        await bed.WriteAsync(Resource("host.name=a", Gauge, Point(0, 60, "'asInt':1")), Resource(resource, Gauge, Point(0, 60, "'asInt':2"), scope));
        Assert.That(await bed.ReadAsync(), Is.EqualTo(expected));
    }

    [Test]
    public async Task Write_TwoScopesWithOneMetric_AreSeparated()
    {
        await using OtlpHarness bed = await OpenAsync();
        await bed.WriteAsync(Enumerable.Range(1, 3).Select(i => Resource("service.name=s", Gauge, Point(0, 60, $"'asInt':{i}"), $"'name':'library{i}'")));
        Assert.That(await ReadAsync(bed), Is.EqualTo(["m{job='s',*}: 60=2", "m{job='s',*}: 60=3", "m{job='s'}: 60=1"]));
    }

    [Test]
    public async Task Write_NamesOfOneSenderWithOneTranslation_RejectsThoseThatWouldAlternate()
    {
        await using OtlpHarness bed = await OpenAsync();
        string Metric(string name, int second) => Resource("host.name=a", Gauge, Point(0, second, $"'asInt':{second}"), name: name);

        OtlpReport report = await bed.WriteAsync(Metric("m.n", 60), Metric("m_n", 60), Metric("m_n", 70), Metric("m.n", 80), Metric("m_n", 90));

        Assert.That((report.RejectedPoints, await bed.ReadAsync()), Is.EqualTo((2, "m_n: 60=60 70=70 90=90")));
        Assert.That(report.Message, Does.Contain("Otlp:TranslationStrategy"));
    }

    [Test]
    public async Task Write_AttributeThatTheResourceOverrides_IsACollision()
    {
        await using OtlpHarness bed = await OpenAsync();
        string points = $"{Point(0, 60, Attributes("instance=a"))},{Point(0, 60, Attributes("instance=b"))}";
        OtlpReport report = await bed.WriteAsync(Resource("service.instance.id=1", Gauge, points));
        Assert.That((report.RejectedPoints, report.Message.Contains("overrides", StringComparison.Ordinal)), Is.EqualTo((1, true)));
    }

    // A star stands for the label otel_stream.
    private static async Task<string[]> ReadAsync(OtlpHarness bed) =>
        [.. Regex.Replace(await bed.ReadAsync(), "otel_stream='[0-9a-f]+'", "*").Split("; ").Order(StringComparer.Ordinal)];
}
