using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using static Tsdb.Storage.Tests.Schema.TypedSamples;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Storage.Tests.Schema;

/// <summary>The typed namespace of a tenant.</summary>
public sealed class TypedSeriesTests
{
    private const long MinuteNs = 60 * Timestamps.NsPerSecond;
    private const long HourNs = 60 * MinuteNs;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly LabelSet Float = LabelSet.OfMetric("m_value", ("host", "a"));

    [TestCase(0u)]
    [TestCase(0xF000_0001u)]
    public async Task Strings_SurviveTheWalACheckpointAFlushAndCompaction(uint number)
    {
        var id = new TenantId(number);
        var disk = new InMemoryFileSystem();
        (LabelSet, long, string)[] written =
            [.. from host in "ab" from i in Enumerable.Range(0, 1500) select (Status(("host", $"{host}")), i * MinuteNs, i % 7 == 0 ? "" : $"état {i / 50}")];
        InMemoryFileSystem crashed;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk))
        {
            harness.Engine.Tenant(id).Schema.Register("db", "m", "status", FieldType.Text);
            await harness.Engine.Tenant(id).WriteTextsAsync(written[..300]);
            await harness.Engine.FlushAsync(None);
            await harness.Engine.Tenant(id).WriteTextsAsync(written[300..]);
            crashed = disk.Crash(CrashSurvivors.SyncedOnly, 0);
        }

        foreach (InMemoryFileSystem image in (InMemoryFileSystem[])[crashed, disk])
        {
            await using EngineHarness harness = await EngineHarness.OpenAsync(image);
            TenantStore tenant = harness.Engine.Tenant(id);
            Assert.That(tenant.ReadTexts(), Is.EqualTo(written));
            await harness.Engine.CompactAsync(None);
            Assert.That(tenant.ReadTexts(), Is.EqualTo(written));
            Assert.That(tenant.Schema.Fields(), Is.EqualTo((string[])["m.status:Text"]));
        }
    }

    [Test]
    public async Task Namespaces_OfTenantsWithAnyIds_SeeOnlyTheirOwnSeries([Values] bool isFlushed)
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        TenantStore[] tenants = [.. ((uint[])[0, 1, 0x8000_0000, 0x8000_0001, uint.MaxValue]).Select(id => harness.Engine.Tenant(new TenantId(id)))];
        foreach (TenantStore tenant in tenants)
        {
            await tenant.WriteTextsAsync((Status(("owner", $"{tenant.Id.Value}")), 1, "ok"));
        }

        await (isFlushed ? harness.Engine.FlushAsync(None) : Task.CompletedTask);

        var all = new SeriesSelection([], TimeRange.All);
        foreach (TenantStore tenant in tenants)
        {
            Assert.That(tenant.ReadTexts(), Is.EqualTo(new[] { (Status(("owner", $"{tenant.Id.Value}")), 1L, "ok") }));
            Assert.That(tenant.TypedSeries.LabelNames(all, None), Is.EqualTo((string[])["__field__", "__name__", "owner"]));
            Assert.That(tenant.TypedSeries.LabelValues("owner", all, None), Is.EqualTo((string[])[$"{tenant.Id.Value}"]));
            using ISeriesCursor visible = tenant.Series.Select(all, None);
            Assert.That((visible.MoveNext(), tenant.Series.LabelNames(all, None).Count), Is.EqualTo((false, 0)));
            Assert.That(tenant.ReadCardinality(1, None).SeriesCount, Is.EqualTo(1));
            Assert.That(tenant.Measure() is { Series: 1, Bytes: > 0 }, "the typed series count as the tenant's usage");
        }
    }

    [Test]
    public async Task MaxSeries_CountsBothNamespaces()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        TenantStore tenant = harness.Engine.Tenant(TenantId.Default);
        tenant.MaxSeries = 2;
        await harness.WriteAsync((Float, 1, 1));
        await tenant.WriteTextsAsync((Status(), 1, "ok"));

        Assert.That(tenant.TypedAppender.TryResolve(Status(("host", "b")).Canonical, out _, out _), Is.False);
        Assert.That(tenant.Appender.TryResolve(Status().Canonical, out _, out _), Is.False);
        Assert.That(tenant.TypedAppender.TryResolve(Status().Canonical, out _, out _), Is.True);
    }

    [Test]
    public async Task Delete_CoversBothNamespacesOfOneTenant()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk);
        (TenantStore own, TenantStore other) = (harness.Engine.Tenant(TenantId.Default), harness.Engine.Tenant(new TenantId(7)));
        LabelSet status = Status(("host", "a"));
        other.Schema.Register("secret", "m", "status", FieldType.Text);
        await other.WriteTextsAsync((status, 1, "other"));
        await own.WriteTextsAsync((status, 1, "flushed"), (status, 9, "kept"));
        await harness.Engine.FlushAsync(None);
        await own.WriteTextsAsync((status, 2, "in memory"));
        await harness.WriteAsync((Float, 1, 1));

        await own.DeleteAsync([[new LabelMatcher(MatchType.Equal, "host", "a")]], new TimeRange(0, 5), None);
        Assert.That((harness.ReadAll().Count, own.ReadTexts().Single().Text, other.ReadTexts().Single().Text), Is.EqualTo((0, "kept", "other")));

        await harness.Engine.DeleteTenantAsync(other.Id, None);
        TenantStore recreated = harness.Engine.Tenant(other.Id);
        Assert.That((own.ReadTexts().Length, recreated.ReadTexts().Length, recreated.Schema.Databases.Count), Is.EqualTo((1, 0, 0)));
        Assert.That(disk.ReadAllBytes("/data/SCHEMA").AsSpan().IndexOf("secret"u8), Is.Negative);
    }

    [Test]
    public async Task RetentionRulesAndLimits_ExpireStrings_WhichHaveNoRollups()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddHours(100));
        var options = new StorageOptions
        {
            RetentionGrace = TimeSpan.Zero,
            RetentionRules = [new RetentionRule([new LabelMatcher(MatchType.Equal, "host", "a")], TimeSpan.FromHours(10)) { Tenant = TenantId.Default }],
            RollupRules = [new RollupRule([new LabelMatcher(MatchType.Matches, "host", ".+")], TimeSpan.FromHours(1), Retention: null)],
        };
        var disk = new InMemoryFileSystem();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, options: options, time: time))
        {
            (TenantStore own, TenantStore limited) = (harness.Engine.Tenant(TenantId.Default), harness.Engine.Tenant(new TenantId(7)));
            (LabelSet, long, string)[] hours =
                [.. from host in "ab" from hour in Enumerable.Range(1, 100) select (Status(("host", $"{host}")), hour * HourNs, "x")];
            await own.WriteTextsAsync(hours);
            await limited.WriteTextsAsync(hours);
            limited.Retention = TimeSpan.FromHours(20);
            Assert.That((own.ReadTexts().Length, limited.ReadTexts().Length), Is.EqualTo((11 + 100, 21 + 21)));
            await harness.Engine.CompactAsync(None);
        }

        await using EngineHarness unlimited = await EngineHarness.OpenAsync(disk, time: time);
        Assert.That(unlimited.Engine.Tenant(TenantId.Default).ReadTexts(), Has.Length.EqualTo(11 + 100), "compaction has dropped the others");
        Assert.That(unlimited.Engine.Tenant(new TenantId(7)).ReadTexts(), Has.Length.EqualTo(21 + 21));
    }

    [Test]
    public async Task RepeatedStrings_TakeUnderAByteEach()
    {
        const int count = 20 * 2880;
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), shards: 1, new StorageOptions());
        await harness.Engine.Tenant(TenantId.Default).WriteTextsAsync([.. Enumerable.Range(0, count).Select(i =>
            (Status(("host", $"{i % 20}")), i / 20 * 10 * Timestamps.NsPerSecond, i % 2 == 0 ? "running" : $"41 days, 3:{i / 20 / 6:00}"))]);
        await harness.Engine.CompactAsync(None);

        TestContext.Out.WriteLine($"{(double)harness.Engine.Statistics.BlockBytes / count:F2} bytes per string");
        Assert.That(harness.Engine.Statistics.BlockBytes, Is.LessThan(count));
    }

    [TestCase(3)]
    [TestCase(20)]
    public async Task Manifest_WithTypedSeries_HasVersion3AlsoAfterARebuild(int corruptByte)
    {
        var disk = new InMemoryFileSystem();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, shards: 1))
        {
            TenantStore tenant = harness.Engine.Tenant(TenantId.Default);
            tenant.Schema.Register("db", "m", "status", FieldType.Text);
            await harness.WriteAsync((Float, 1, 1));
            Assert.That(disk.ReadAllBytes("/data/MANIFEST")[8], Is.EqualTo(1));
            await tenant.WriteTextsAsync((Status(), 1, "ok"));
        }

        byte[] manifest = disk.ReadAllBytes("/data/MANIFEST");
        Assert.That(manifest[..16], Is.EqualTo(FormatDocument.Bytes("hex MANIFEST 3")));
        manifest[corruptByte] ^= 1;
        disk.WriteAllBytes("/data/MANIFEST", manifest);
        await (await EngineHarness.OpenAsync(disk, shards: 1)).DisposeAsync();

        Assert.That(disk.ReadAllBytes("/data/MANIFEST")[..16], Is.EqualTo(FormatDocument.Bytes("hex MANIFEST 3")));
    }

    [Test]
    public async Task Manifest_WithSeveralShards_HasVersion4BeforeASeriesFollowsItsRow()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, shards: 2);
        await harness.WriteAsync((Float, 1, 1));
        Assert.That(disk.ReadAllBytes("/data/MANIFEST")[8], Is.EqualTo(1));

        harness.Engine.Tenant(TenantId.Default).TypedAppender.Resolve(Status().Canonical);

        Assert.That(disk.Crash().ReadAllBytes("/data/MANIFEST")[..16], Is.EqualTo(FormatDocument.Bytes("hex MANIFEST 4")));
    }
}
