using Tsdb.Ingest.Otlp;
using static Tsdb.Embedded.Tests.OtlpHarness;

namespace Tsdb.Embedded.Tests;

/// <summary>Distinct streams that map to one series are reported, with the setting that separates them.</summary>
public sealed class OtlpCollisionTests
{
    private const string Resources = "Otlp:PromoteResourceAttributes";

    [TestCase(Gauge, "'asInt':{0}", "m: 60=1")]
    [TestCase(Counter, "'asInt':{0}", "m_total: 60=1")]
    [TestCase(Histogram, "'count':{0}", "m_bucket{le='+Inf'}: 60=1; m_count: 60=1")]
    [TestCase(Exponential, "'count':{0},'zeroCount':{0}", "m: 60=1")]
    [TestCase(Summary, "'count':{0}", "m_count: 60=1; m_sum: 60=0")]
    public async Task Write_HostsWithoutServiceAtOneTime_KeepsTheFirstAndRejectsTheOthers(string kind, string fields, string expected)
    {
        await using OtlpHarness bed = await OpenAsync();
        string[] hosts = [.. Enumerable.Range(1, 3).Select(i => Resource($"host.name={i}", kind, Point(0, 60, string.Format(null, fields, i))))];
        OtlpReport together = await bed.WriteAsync(hosts);
        OtlpReport alone = await bed.WriteAsync(hosts[2]); // its series is cached by now
        OtlpReport retry = await bed.WriteAsync(hosts[0]);
        Assert.That((together.RejectedPoints, alone.RejectedPoints, retry.Message, await bed.ReadAsync()), Is.EqualTo((2, 1, "", expected)));
        Assert.That(new[] { together.Message, alone.Message }, Has.All.Contains(Resources));
    }

    [TestCase("host.name=a", "host.name=b", "AB", TestName = "hosts without a service")]
    [TestCase("service.name=s,host.name=a", "service.name=s,host.name=b", "ABA", TestName = "replicas that alternate")]
    [TestCase("service.name=s,host.name=a", "service.name=s,host.name=b", "AABBA", TestName = "replicas that alternate in batches")]
    public async Task Write_StreamsAtDifferentTimes_AreStoredWithAWarning(string a, string b, string order)
    {
        await using OtlpHarness bed = await OpenAsync();
        OtlpReport? last = null;
        for (int i = 0; i < order.Length; i++)
        {
            last = await bed.WriteAsync(Resource(order[i] == 'A' ? a : b, Gauge, Point(null, 10 * i, "'asInt':1")));
        }

        Assert.That((last!.RejectedPoints, (await bed.ReadAsync()).Split("=1").Length - 1), Is.EqualTo((0, order.Length)));
        Assert.That(last.Message, Does.StartWith("data points stored in a series that another stream also writes to: 1; ").And.Contain(Resources));
    }

    [Test]
    public async Task Write_ProcessThatRestartsOrReordersAttributes_IsNoCollision()
    {
        await using OtlpHarness bed = await OpenAsync();
        OtlpReport[] reports =
        [
            await bed.WriteAsync(Resource("service.name=s,process.pid=1", Counter, Point(0, 60, $"'asInt':1,{Attributes("a=1,b=2")}"))),
            await bed.WriteAsync(Resource("process.pid=1,service.name=s", Counter, Point(0, 60, $"'asInt':1,{Attributes("b=2,a=1")}"))),
            await bed.WriteAsync(Resource("service.name=s,process.pid=2", Counter, Point(70, 130, $"'asInt':1,{Attributes("a=1,b=2")}"))),
            await bed.WriteAsync(Resource("service.name=s,process.pid=2", Counter, Point(70, 190, $"'asInt':1,{Attributes("a=1,b=2")}"))),
        ];
        Assert.That(reports.Select(report => report.Message), Has.All.Empty);
    }

    [TestCase("host.name=b", "", "m.n", Resources, "m_n{host_name='a'}: 60=1; m_n{host_name='b'}: 60=2")]
    [TestCase("host.name=a", "'name':'x','version':'2','attributes':[{'key':'k.l','value':{'intValue':3}}]", "m.n", "Otlp:PromoteScopeMetadata",
        "m_n: 60=1; m_n{otel_scope_k_l='3',otel_scope_name='x',otel_scope_version='2'}: 60=2")]
    [TestCase("host.name=a", "", "m_n", "Otlp:TranslationStrategy", null)]
    public async Task Write_WithTheSettingThatTheReportNames_SeparatesTheStreams(
        string resource, string scope, string name, string setting, string? expected)
    {
        string[] request =
        [
            Resource("host.name=a", Gauge, Point(0, 60, "'asInt':1"), name: "m.n"),
            Resource(resource, Gauge, Point(0, 60, "'asInt':2"), scope, name),
        ];
        await using OtlpHarness unset = await OpenAsync();
        OtlpReport report = await unset.WriteAsync(request);
        Assert.That((report.RejectedPoints, report.Message.Contains(setting, StringComparison.Ordinal)), Is.EqualTo((1, true)), report.Message);

        await using OtlpHarness bed = await OpenAsync(setting switch
        {
            Resources => new OtlpOptions { PromoteResourceAttributes = ["host.name"] },
            "Otlp:PromoteScopeMetadata" => new OtlpOptions { PromoteScopeMetadata = true },
            _ => new OtlpOptions { Translation = OtlpTranslation.NoTranslation },
        });
        Assert.That((await bed.WriteAsync(request)).Message, Is.Empty);
        Assert.That(await bed.ReadAsync(), expected is null ? Does.Match("60=1.*; .*60=2|60=2.*; .*60=1") : Is.EqualTo(expected));
    }

    [Test]
    public async Task Write_AttributeThatTheResourceOverrides_IsACollision()
    {
        await using OtlpHarness bed = await OpenAsync();
        string points = $"{Point(0, 60, Attributes("instance=a"))},{Point(0, 60, Attributes("instance=b"))}";
        OtlpReport report = await bed.WriteAsync(Resource("service.instance.id=1", Gauge, points));
        Assert.That((report.RejectedPoints, report.Message.Contains("overrides", StringComparison.Ordinal)), Is.EqualTo((1, true)));
    }
}
