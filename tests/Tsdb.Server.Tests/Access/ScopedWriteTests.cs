using System.Net.Http.Headers;
using Tsdb.Server.Tests.Tenants;
using Tsdb.Testing.RemoteWrite;

namespace Tsdb.Server.Tests.Access;

/// <summary>What a token with a scope, or with the permission ingest, can write. The differential tests cover what it can read.</summary>
public sealed class ScopedWriteTests
{
    private const string Table = "/api/v1/import/table?db=plant&measurement=meter";
    private const string Mapping = "/api/v1/import/table/mapping?db=plant&measurement=meter";

    [Test]
    public async Task EveryProtocol_AddsTheLabel_AndRejectsAnotherValueOrDatabase()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string a = await harness.TokenAsync("a", "ingest", "db=b&label=site=a");
        string b = await harness.TokenAsync("b", "ingest", "db=b&label=site=b");
        string elsewhere = await harness.TokenAsync("elsewhere", "ingest", "db=other");
        foreach ((int index, string protocol) in WriteProtocols.All.Index())
        {
            string metric = $"m{index}";

            // The unlimited token comes first, so that the caches of series know these requests.
            Response[] accepted =
            [
                await harness.WriteAsync(harness.Admin, protocol, metric, 1, "db=b"),
                await harness.WriteAsync(harness.Admin, protocol, metric, 2, "db=b&extra_label=site=c"),
                await harness.WriteAsync(a, protocol, metric, 3, "db=b"),
                await harness.WriteAsync(b, protocol, metric, 4, "db=b&extra_label=site=b"),
            ];
            Response otherValue = await harness.WriteAsync(a, protocol, metric, 9, "db=b&extra_label=site=c");
            Response otherDatabase = await harness.WriteAsync(elsewhere, protocol, metric, 9, "db=b");

            Assert.That(accepted.Select(response => response.Status), Is.All.LessThan(300), protocol);
            Assert.That(otherValue.Text, Does.Contain("the label site has another value than the token allows (db=b, site=a)"), protocol);
            Assert.That(otherDatabase.Status, Is.EqualTo(403), protocol);
            Assert.That(await ValuesAsync(harness, metric), Is.EqualTo("=1 a=3 b=4 c=2"), protocol);
        }
    }

    [TestCase("meter x_kw=1", "meter_x kw=2", "x_kw")]
    [TestCase("meter_x kw=1", "meter x_kw=2", "meter_x")]
    public async Task Field_WithTheMetricNameOfAnotherSites_DoesNotRevealThatOne(string ofOther, string own, string hidden)
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string a = await harness.TokenAsync("a", "read,write", "db=plant&label=site=a");
        string b = await harness.TokenAsync("b", "ingest", "db=plant&label=site=b");
        await harness.SendAsync(b, "POST /write?db=plant", new StringContent(ofOther));
        await harness.SendAsync(a, "POST /write?db=plant", new StringContent($"meter v=1\n{own}"));

        Response fields = await harness.SendAsync(a, "POST /query?db=plant&q=SHOW FIELD KEYS", new StringContent(""));

        Assert.That(fields.Text, Does.Contain($"[\"{own.Split(' ', '=')[1]}\",\"float\"]").And.Not.Contain($"\"{hidden}\""));
    }

    [TestCase("/write", "m v=1", "cannot write to the database tsdb, where a write without the parameter db goes")]
    [TestCase("/write", "# CONTEXT-DATABASE: office\nm v=1", "cannot write to the database office")]
    [TestCase("/write", "CREATE DATABASE office WITH NAME week\n# CONTEXT-DATABASE: plant\n", "cannot write to the database office")]
    [TestCase("/api/v3/write_lp?db=office&accept_partial=false", "m v=1", "cannot write to the database office")]
    [TestCase("/api/v1/import/prometheus", "m{db=\"office\"} 1\n", "cannot write to the database office")]
    [TestCase("/api/v1/import/prometheus?duplicates=keep", "m{db=\"office\"} 1\n", "cannot write to the database office")]
    [TestCase("/api/v1/import/table?db=office&measurement=m", "{\"v\":1}", "cannot write to the database office")]
    [TestCase("/api/v2/buckets", "{\"name\":\"office\"}", "cannot write to the database office")]
    [TestCase("/query?q=CREATE DATABASE office", "", "cannot write to the database office")]
    [TestCase("/query?q=CREATE RETENTION POLICY week ON plant DURATION 7d REPLICATION 1", "", "cannot change or delete")]
    [TestCase("/query?db=plant&q=CREATE CONTINUOUS QUERY c ON plant BEGIN SELECT max(v) INTO n FROM m GROUP BY time(1m) END", "", "cannot change or delete")]
    [TestCase("/write?db=plant", "m site=\"b\",v=1", "cannot write a field named site")]
    [TestCase("/metrics/job/backup?db=plant", "m 1\n", "cannot use this route")]
    public async Task Request_OutsideTheScope_Gets403AndChangesNothing(string path, string body, string reason)
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string a = await harness.TokenAsync("a", "read,write", "db=plant&label=site=a");

        Response response = await harness.SendAsync(a, $"POST {path}", new StringContent(body));

        Assert.That((response.Status, response.Text.Contains(reason, StringComparison.Ordinal)), Is.EqualTo((403, true)), response.Text);
        Assert.That((await harness.AdministerAsync("GET /api/v1/export?match[]={__name__=~\".%2B\"}&typed=true")).Text, Is.Empty);
        Assert.That((await harness.AdministerAsync("GET /query?q=SHOW DATABASES")).Text, Does.Not.Contain("office"));
    }

    [Test]
    public async Task LineOfAnotherSite_IsRejected_AndWithAllOrNothingSoIsItsRequest()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string a = await harness.TokenAsync("a", "ingest", "label=site=a");

        Response partial = await harness.SendAsync(a, "POST /write", new StringContent("m value=1\nm,site=b value=2"));
        Response whole = await harness.SendAsync(a, "POST /api/v3/write_lp?db=d&accept_partial=false", new StringContent("n value=1\nn,site=b value=2"));

        Assert.That((partial.Status, whole.Status), Is.EqualTo((400, 400)));
        Assert.That((await ValuesAsync(harness, "m"), await ValuesAsync(harness, "n")), Is.EqualTo(("a=1", "")));
    }

    [Test]
    public async Task RetentionPolicy_ThatOnlyAnotherSiteHasWrittenTo_IsNotListed()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string a = await harness.TokenAsync("a", "read,ingest", "label=site=a");
        await harness.SendAsync(harness.Admin, "POST /query?q=CREATE DATABASE plant");
        foreach ((string site, string policy) in new[] { ("a", "own"), ("b", "secret") })
        {
            await harness.SendAsync(harness.Admin, $"POST /query?q=CREATE RETENTION POLICY {policy} ON plant DURATION INF REPLICATION 1");
            await harness.SendAsync(harness.Admin, $"POST /write?db=plant&rp={policy}", new StringContent($"m,site={site} v=1"));
        }

        Response listed = await harness.SendAsync(a, "GET /query?q=SHOW RETENTION POLICIES ON plant");

        Assert.That(listed.Text, Does.Contain("autogen").And.Contain("own").And.Not.Contain("secret"));
    }

    [Test]
    public async Task Backlog_OfASiteWithOtherTypes_DoesNotChangeTheValuesOfAnother()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string a = await harness.TokenAsync("a", "ingest", "label=site=a");
        string b = await harness.TokenAsync("b", "ingest", "label=site=b");

        await harness.SendAsync(a, "POST /write?db=plant&precision=s", new StringContent("m v=21.5,w=1 1000"));
        await harness.SendAsync(b, "POST /write?db=plant&precision=s", new StringContent("m v=3i,w=true 900"));

        Assert.That(await SqlAsync(harness, "SELECT site, v FROM m ORDER BY 1"), Is.EqualTo("site,v\na,21.5\nb,3.0"));
        Assert.That((await harness.AdministerAsync("GET /query?db=plant&q=SELECT w FROM m WHERE site = 'a'")).Text, Does.Contain("Z\",1]"));
    }

    [Test]
    public async Task Posts_OfASiteToATableWithoutAMapping_AreKept_UnlessTheTableRejects()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string a = await harness.TokenAsync("a", "ingest", "label=site=a");

        int[] statuses = [await PostAsync(1), await PostAsync(2)];
        await harness.AdministerAsync("PUT /api/v1/tables/duplicates?db=plant&measurement=meter&rule=reject");

        Assert.That((int[])[.. statuses, await PostAsync(3)], Is.EqualTo([200, 200, 400]));
        Assert.That(await SqlAsync(harness, "SELECT v FROM meter ORDER BY time"), Is.EqualTo("v\n1.0\n2.0"));

        async Task<int> PostAsync(int value) =>
            (await harness.SendAsync(a, $"POST {Table}", new StringContent($$"""{"ts":1713009600,"v":{{value}}}"""))).Status;
    }

    [Test]
    public async Task CheckOfRows_ComparesOnlyThoseOfTheOwnSite()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string a = await harness.TokenAsync("a", "read,ingest", "label=site=a");
        await harness.SendAsync(harness.Admin, "POST /write?db=plant&precision=ns", new StringContent("m,site=a v=1 5\nm,site=b v=1 5\nm,site=b v=1 6"));

        Response check = await harness.SendAsync(
            a, "POST /api/v1/import/table/check?db=plant&measurement=m", new StringContent("m v=2 5\nm,site=b v=2 5\nm v=2 6"));

        Assert.That(check.Text, Does.Contain("\"refusedRows\":1,\"differentValues\":1,").And.Not.Contain("site=b"));
    }

    [Test]
    public async Task HaPairs_OfTwoSitesWithOneClusterName_AreElectedSeparately()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(("Write:HaReplicaLabel", "__replica__"));
        long nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (string site in (string[])["a", "b"])
        {
            string token = await harness.TokenAsync(site, "ingest", $"label=site={site}");
            byte[] message = new V1Message().Series(nowMs, 1, ("__name__", "up"), ("__replica__", site), ("cluster", "main")).Bytes;
            using var body = new ByteArrayContent(Snappier.Snappy.CompressToArray(message));
            body.Headers.ContentType = new MediaTypeHeaderValue("application/x-protobuf");
            body.Headers.ContentEncoding.Add("snappy");
            Assert.That((await harness.SendAsync(token, "POST /api/v1/write", body)).Status, Is.EqualTo(204));
        }

        Assert.That(await ValuesAsync(harness, "up"), Is.EqualTo("a=1 b=1"));
        Assert.That((await harness.AdministerAsync("GET /api/v1/status/ha")).Text, Does.Contain("main (site=a)").And.Contain("main (site=b)"));
    }

    [Test]
    public async Task Scope_OfADatabaseThatSharesItsSeries_IsRefused()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(("Write:AddDatabaseLabel", "false"));
        string a = await harness.TokenAsync("a", "read,ingest", "db=plant");

        Response response = await harness.SendAsync(a, "GET /api/v1/labels");

        Assert.That(response.Status, Is.EqualTo(403));
        Assert.That(response.Text, Does.Contain("the database plant shares its series with others"));
    }

    [Test]
    public async Task Scope_WhileAnonymousAccessIsAllowed_StillApplies()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(("AllowAnonymous", "true"));
        string a = await harness.TokenAsync("a", "ingest", "label=site=a");

        await harness.WriteAsync(a, "m value=1");

        Assert.That(await ValuesAsync(harness, "m"), Is.EqualTo("a=1"));
        Assert.That((await harness.SendAsync(a, "POST /api/v1/admin/tsdb/delete_series?match[]=m")).Status, Is.EqualTo(403));
    }

    [Test]
    public async Task Ingest_WritesRowsAndCreatesAMapping_ButChangesNoMappingOrDashboard()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string token = await harness.TokenAsync("device", "ingest");
        await ImportAsync(harness, token, $"{Table}&columns=kWh:float:energy", "time,kWh\n2026-01-01T00:00:00Z,1\n");
        string mapping = (await harness.AdministerAsync($"GET {Mapping}")).Text;

        await ImportAsync(harness, token, Table, "time,kWh,volts\n2026-01-02T00:00:00Z,2,230\n");
        int[] refused =
        [
            (await harness.SendAsync(token, $"PUT {Mapping}", new StringContent(mapping))).Status,
            (await harness.SendAsync(token, $"DELETE {Mapping}")).Status,
            (await harness.SendAsync(token, "POST /api/v1/dashboards", new StringContent("{\"title\":\"t\",\"panels\":[]}"))).Status,
            (await harness.SendAsync(token, "POST /query?q=CREATE RETENTION POLICY week ON plant DURATION 7d REPLICATION 1")).Status,
            (await harness.SendAsync(token, "GET /query?db=plant&q=SELECT * FROM meter")).Status,
        ];

        Assert.That(refused, Is.All.EqualTo(403));
        Assert.That((await harness.SendAsync(token, "POST /query?q=CREATE DATABASE telegraf")).Status, Is.EqualTo(200));
        Assert.That((await harness.AdministerAsync($"GET {Mapping}")).Text, Is.EqualTo(mapping).And.Contain("energy"));
        Assert.That(await SqlAsync(harness, "SELECT sum(energy), max(volts) FROM meter"), Does.EndWith("3.0,230.0"));
    }

    [Test]
    public async Task Table_OfASite_FollowsTheRolesOfOtherSites_AndSavesNoTimeZoneForThem()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string a = await harness.TokenAsync("a", "ingest", "label=site=a");
        await harness.SendAsync(harness.Admin, "POST /write?db=plant", new StringContent("meter,site=b,phase=1 kwh=5"));

        await ImportAsync(harness, a, $"{Table}&timezone=Asia/Tokyo", "time,phase,kwh\n2026-01-01 09:00,2,1.5\n2026-01-02 09:00,2,2.5\n");

        Assert.That((await harness.AdministerAsync("GET /query?db=plant&q=SHOW SERIES")).Text, Does.Contain("meter,phase=2,site=a"));
        Assert.That((await harness.AdministerAsync($"GET {Mapping}")).Text, Does.Not.Contain("Tokyo"));
    }

    [TestCase("time,kwh\n2026-01-01T00:00:00Z,1.5\n")]
    [TestCase("time,site,kwh\n2026-01-01T00:00:00Z,a,1.5\n")]
    public async Task Table_OfASite_IsComparedWithItsOwnRowsOnly(string rows)
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string a = await harness.TokenAsync("a", "read,ingest", "label=site=a");
        await harness.SendAsync(harness.Admin, "POST /write?db=plant&precision=s", new StringContent("meter,site=b kwh=5 1767225600"));

        await ImportAsync(harness, a, $"{Table}&if_empty=true", rows);
        string corrected = rows.Replace("1.5", "2.5", StringComparison.Ordinal);
        Response again = await harness.SendAsync(a, $"POST {Table}&dry_run=true&duplicates=overwrite", new StringContent(corrected));
        Response foreign = await harness.SendAsync(a, $"POST {Table}", new StringContent("time,site,kwh\n2026-01-03T00:00:00Z,b,9\n"));

        Assert.That(again.Text, Does.Contain("\"changedValues\":1"));
        Assert.That(foreign.Status, Is.EqualTo(400), foreign.Text);
        Assert.That(await SqlAsync(harness, "SELECT site, kwh FROM meter ORDER BY 1"), Is.EqualTo("site,kwh\na,1.5\nb,5.0"));
    }

    private static async Task ImportAsync(TenantHarness harness, string token, string path, string rows)
    {
        Response response = await harness.SendAsync(token, $"POST {path}", new StringContent(rows));
        Assert.That(response.Status, Is.EqualTo(200), response.Text);
    }

    private static async Task<string> SqlAsync(TenantHarness harness, string query) =>
        (await harness.AdministerAsync($"GET /api/v3/query_sql?db=plant&format=csv&q={query}")).Text.TrimEnd();

    // Returns the last value of each site, such as "a=1 b=2".
    private static async Task<string> ValuesAsync(TenantHarness harness, string metric) => string.Join(
        ' ',
        from series in (await harness.AdministerAsync($"GET /api/v1/query?query=last_over_time({metric}[50y])")).Data.GetProperty("result").EnumerateArray()
        let site = series.GetProperty("metric").TryGetProperty("site", out var label) ? label.GetString() : ""
        orderby site
        select $"{site}={series.GetProperty("value")[1]}");
}
