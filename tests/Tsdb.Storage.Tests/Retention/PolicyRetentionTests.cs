using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Schema;
using Tsdb.Storage.State;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Schema;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Storage.Tests.Retention;

/// <summary>The durations of InfluxQL's retention policies.</summary>
public sealed class PolicyRetentionTests
{
    private const long HourNs = 3600 * Timestamps.NsPerSecond;

    private static readonly (string, string)[][] Series = [[("db", "a")], [("db", "a"), ("__rp__", "short")], [("db", "b")], []];

    // In an older directory, the series without a label are not those of one database, so that no policy expires them.
    private static readonly StorageOptions Enforcing = new() { EnforceRetentionPolicies = true, RetentionGrace = TimeSpan.Zero, UnifiesDefaultWhenNew = false };

    private static FakeTimeProvider Clock => new(DateTimeOffset.UnixEpoch.AddHours(100));

    [Test]
    public async Task Enforced_ExpiresBothNamespacesOfExactlyThatPolicy()
    {
        var disk = new InMemoryFileSystem();
        int[] expected = [21, 6, 100, 100];
        using var log = new ListLoggerFactory();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Enforcing, time: Clock, logging: log))
        {
            await WriteAsync(harness);
            await harness.Engine.Tenant(new TenantId(7)).Schema.ChangeAsync([Policy("b", "autogen", hours: 1)], CancellationToken.None);
            await DeclareAsync(harness);
            AssertCounts(harness, expected);
            await harness.Engine.CompactAsync(CancellationToken.None);
            AssertCounts(harness, expected);
            Assert.That(log.Logger.Messages.Count(entry => entry.Message.Contains("have no label db", StringComparison.Ordinal)), Is.EqualTo(1));
        }

        FakeTimeProvider later = Clock;
        later.Advance(TimeSpan.FromHours(2));
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Enforcing, time: later))
        {
            AssertCounts(harness, [19, 4, 100, 100]);
        }

        await using EngineHarness unenforced = await EngineHarness.OpenAsync(disk, time: later);
        AssertCounts(unenforced, expected); // compaction has dropped the others
    }

    [TestCase(true, "EnforceRetentionPolicies is off")]
    [TestCase(false, "an earlier release stored it")]
    public async Task Unconfirmed_KeepsEverythingAndLogsOnce(bool isOff, string reason)
    {
        using var log = new ListLoggerFactory();
        StorageOptions options = isOff ? new() { EnforceRetentionPolicies = false } : new();
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), options: options, time: Clock, logging: log);
        await DeclareAsync(harness);
        await WriteAsync(harness);
        await harness.Engine.CompactAsync(CancellationToken.None);

        AssertCounts(harness, [100, 100, 100, 100]);
        Assert.That(log.Logger.Messages.Count(entry => entry.Message.Contains(reason, StringComparison.Ordinal)), Is.EqualTo(1));
    }

    [Test]
    public async Task Confirmed_AppliesByDefaultAcrossRestarts_UntilAnEarlierReleaseChangesTheDuration()
    {
        var disk = new InMemoryFileSystem();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, time: Clock))
        {
            await WriteAsync(harness);
            await DeclareAsync(harness);
            await harness.Engine.Tenant(TenantId.Default).Schema.ChangeAsync([Policy("a", "short", 5, isConfirmed: true)], CancellationToken.None);
            AssertCounts(harness, [100, 6, 100, 100]);
            byte[] record = StateCodec.Encode(harness.Engine.Stored.State.List(StateKind.ConfirmedDuration)).Single();
            Assert.That(record, Is.EqualTo(FormatDocument.Bytes("hex confirmed duration")));
        }

        await using EngineHarness reopened = await EngineHarness.OpenAsync(disk, time: Clock);
        AssertCounts(reopened, [100, 6, 100, 100]);
        reopened.Engine.Stored.State.Write(SchemaFile.RecordOf(new SchemaEdit(TenantId.Default, Policy("a", "short", 2))));
        AssertCounts(reopened, [100, 100, 100, 100]);
    }

    [Test]
    public async Task Enforced_TellsTheResultCacheOfAChangeAndOfTheHorizon()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), options: Enforcing, time: Clock);
        ISourceChanges changes = harness.Engine.Series.Changes!;
        long mark = changes.Mark();

        await DeclareAsync(harness);

        Assert.That(changes.Since(mark), Is.EqualTo(new[] { TimeRange.All }));
        Assert.That((changes.RetentionHorizonNs(TenantId.Default), changes.RetentionHorizonNs(new TenantId(7))), Is.EqualTo((95 * HourNs, long.MinValue)));
    }

    private static SchemaChange Policy(string database, string name, int hours, bool isConfirmed = false) =>
        new(database, PolicyEntry.Autogen with { Name = name, DurationNs = hours * HourNs, IsBase = name == "autogen", IsConfirmed = isConfirmed });

    private static ValueTask DeclareAsync(EngineHarness harness) => harness.Engine.Tenant(TenantId.Default).Schema.ChangeAsync(
        [Policy("a", "autogen", 20), Policy("a", "short", 5), Policy("b", "autogen", 0), Policy("", "autogen", 1)], CancellationToken.None);

    private static async Task WriteAsync(EngineHarness harness)
    {
        var samples = (from tags in Series from hour in Enumerable.Range(1, 100) select (Tags: tags, TimeNs: hour * HourNs)).ToArray();
        await harness.WriteAsync([.. samples.Select(sample => (LabelSet.OfMetric("m", sample.Tags), sample.TimeNs, 1.0))]);
        await harness.Engine.Tenant(TenantId.Default).WriteTextsAsync([.. samples.Select(sample => (TypedSamples.Status(sample.Tags), sample.TimeNs, "ok"))]);
    }

    private static void AssertCounts(EngineHarness harness, int[] expected)
    {
        (LabelSet Labels, long, string)[] texts = harness.Engine.Tenant(TenantId.Default).ReadTexts();
        Assert.That(Series.Select(tags => harness.ReadAll()[LabelSet.OfMetric("m", tags)].Length), Is.EqualTo(expected));
        Assert.That(Series.Select(tags => texts.Count(text => text.Labels == TypedSamples.Status(tags))), Is.EqualTo(expected));
    }
}
