using System.Text.RegularExpressions;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.Metadata;
using Tsdb.Storage.Records;
using Tsdb.Storage.Replication;
using Tsdb.Storage.State;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.State;

/// <summary>Every kind of state under crashes, checkpoints, damage and replication, including a kind that no code knows.</summary>
public sealed partial class StateLogTests
{
    private const StateKind Future = (StateKind)200;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly StorageOptions Options = new() { ShardCount = 2, LabelsDatabasesWhenNew = true, MaxExemplars = 2, WalSegmentBytes = 1 << 20 };

    [Test]
    public void Formats_AreAsDocumented()
    {
        var state = new StateLog();
        new MetadataStore(state).Set("up"u8, MetricType.Gauge, "Whether it is up."u8, []);
        new MetadataStore(state).Set("request_seconds"u8, MetricType.Histogram, [], "seconds"u8);
        state.Apply(ExemplarFile.RecordOf(LabelSet.OfMetric("up").Canonical, LabelSet.Of(("trace_id", "1f")).Canonical, 1_700_000_000_000_000_000, 0.5));
        state.Apply(DatabaseFile.RecordOf("telegraf"), DatabaseFile.RecordOf("küche"), new StateRecord(StateKind.Upgrade, new(7), [.. "k"u8], [.. "v"u8]));
        foreach (StateFormat format in (StateFormat[])[MetadataFile.Format, ExemplarFile.Format, DatabaseFile.FormatOf(true), StateFormat.General])
        {
            byte[] example = Convert.FromHexString(NotBytes().Replace(FormatDocument.Fenced($"```text {format.Name}\n"), ""));
            (StateLog read, StateKind kind) = (new(), format.Kind ?? StateKind.Upgrade);

            Assert.That(format.Encode(state.List(kind)), Is.EqualTo(example), format.Name);
            Assert.That((format.Decode(example, "", read.Apply), read.Hashes()[kind]), Is.EqualTo((0, state.Hashes()[kind])), format.Name);
            Assert.That(() => format.Check(RecordFormat.EncodeHeader(format.Magic, 2), ""), Throws.TypeOf<DataFolderException>());
            for (int bit = 0; bit < 8 * example.Length; bit++)
            {
                byte[] flipped = [.. example];
                flipped[bit / 8] ^= (byte)(1 << (bit % 8));
                Assert.That(format.Decode(flipped, "", _ => { }), Is.Positive);
                format.TryDecode(flipped.AsSpan(RecordFormat.HeaderBytes + RecordFormat.RecordHeaderBytes)); // must not throw
            }
        }
    }

    [Test]
    public async Task Crash_BeforeEachCall_LeavesTheAcknowledgedStateOrTheNext([Values] CrashSurvivors survivors)
    {
        (InMemoryFileSystem disk, List<string> acknowledged, List<(string Call, int Count, InMemoryFileSystem Disk)> images) = (new(), [""], []);
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Options))
        {
            disk.BeforeCall = (call, path) => images.Add(($"{call} {path}", acknowledged.Count, disk.Crash(survivors, images.Count)));
            for (int step = 0; step < 18; step++)
            {
                await ChangeAsync(harness.Engine, step);
                acknowledged.Add(Describe(harness));
                await (step == 8 ? harness.Engine.CompactAsync(None) : Task.CompletedTask);
            }
        }

        foreach ((string call, int count, InMemoryFileSystem image) in TestSize.Sample(images))
        {
            await using EngineHarness harness = await EngineHarness.OpenAsync(image, options: Options);
            Assert.That(acknowledged.Skip(count - 1).Take(2), Does.Contain(Describe(harness)), call);
            Assert.That(harness.Engine.Log.Recovered.Loss, Is.Null, call);
        }
    }

    [Test]
    public async Task SnapshotReshardingAndReplica_HaveTheSameState()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness primary = await EngineHarness.OpenAsync(disk, options: Options);
        using WalFeed feed = primary.Engine.Log.Read(primary.Engine.Log.Ends);
        for (int step = 0; step < 18; step++)
        {
            await ChangeAsync(primary.Engine, step);
        }

        await primary.Engine.DeleteAsync([[]], new TimeRange(15, 15), None);
        InMemoryFileSystem crashed = disk.Crash();
        await (await EngineHarness.OpenAsync(crashed, options: Options with { ShardCount = 3 })).DisposeAsync();
        await using EngineHarness resharded = await EngineHarness.OpenAsync(crashed, options: Options with { ShardCount = 3 });
        await using EngineHarness snapshot = await EngineHarness.OpenAsync(disk, folder: await primary.Engine.SnapshotAsync(withMemory: false, None));
        await using EngineHarness replica = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        var applier = new WalApplier(replica.Engine.UnreplicatedAppender, 2) { State = replica.Engine.Stored.State };
        while (feed.TryRead() is { } part)
        {
            applier.Apply(part.Records);
        }

        Assert.That(new[] { resharded, snapshot, replica }.Select(Describe), Is.All.EqualTo(Describe(primary)));
        Assert.That(replica.Engine.Exemplars.Select([[]], TimeRange.All).Single().Exemplars.Single().TimestampNs, Is.EqualTo(9), "one evicted, one deleted");
    }

    [Test]
    public async Task Open_FileTruncatedAfterAPowerLoss_IsALoss([Values] bool cameWithoutCheck)
    {
        var disk = new InMemoryFileSystem();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Options))
        {
            await Task.WhenAll(Enumerable.Range(0, 5).Select(step => ChangeAsync(harness.Engine, step)));
        }

        if (cameWithoutCheck)
        {
            InventoryFiles.Change(disk, "/data", inventory => inventory with { Checkpoints = inventory.Checkpoints.Clear() });
            await (await EngineHarness.OpenAsync(disk, options: Options)).DisposeAsync();
        }

        disk = disk.Crash();
        disk.WriteAllBytes("/data/METADATA", disk.ReadAllBytes("/data/METADATA").AsSpan()[..^1]);

        await using EngineHarness again = await EngineHarness.OpenAsync(disk, options: Options);
        Assert.That(again.Engine.Log.Recovered.StateLoss, Does.Contain("METADATA"));
    }

    [Test]
    public async Task Open_DamagedOrMissingFile_IsALoss([Values("SCHEMA", "DATABASES", "METADATA", "EXEMPLARS", "STATE")] string name, [Values] bool isMissing)
    {
        var disk = new InMemoryFileSystem();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Options))
        {
            await Task.WhenAll(Enumerable.Range(0, 5).Select(step => ChangeAsync(harness.Engine, step)));
        }

        byte[] bytes = disk.ReadAllBytes($"/data/{name}");
        disk.DeleteFile($"/data/{name}");
        if (!isMissing)
        {
            disk.WriteAllBytes($"/data/{name}", [.. bytes[..^1], (byte)~bytes[^1]]);
        }

        await using EngineHarness opened = await EngineHarness.OpenAsync(disk, options: Options);
        Assert.That(opened.Engine.Log.Recovered.Loss, Does.Contain(name));
        Assert.That(opened.Engine.Databases.AreLabels);
    }

    [Test]
    public async Task Save_OnAFullDisk_FailsUnlessNothingChanged()
    {
        var files = new FaultyFileSystem(new InMemoryFileSystem());
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, options: Options);
        await ChangeAsync(harness.Engine, 2);
        files.IsFull = true;

        await ChangeAsync(harness.Engine, 2);
        harness.Engine.Stored.State.Write(
            new StateRecord(Future, default, [1], [.. Enumerable.Range(0, 1 << 18).SelectMany(i => BitConverter.GetBytes(i * i))]));
        await Assert.ThatAsync(() => harness.Engine.Stored.State.SaveAsync(Future, None).AsTask(), Throws.TypeOf<UnavailableException>());
    }

    [Test]
    public async Task Removals_OnAFullDisk_AreDurableAndUndoNoLaterChange()
    {
        var disk = new InMemoryFileSystem();
        var files = new FaultyFileSystem(disk) { AllowsOverwritesWhenFull = true };
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, options: Options);
        await ChangeAsync(harness.Engine, 0);
        await ChangeAsync(harness.Engine, 1);
        await ChangeAsync(harness.Engine, 3);
        await harness.Engine.CompactAsync(None); // so that the WAL has no preallocated space
        files.IsFull = true;

        await harness.Engine.Databases.RemoveAsync("db1");
        await harness.Engine.DeleteAsync([[]], TimeRange.All, None);
        var schema = harness.Engine.Tenant(TenantId.Default).Schema;
        await schema.ChangeAsync([.. schema.Read("db").Entries.Select(entry => new SchemaChange("db", entry, IsRemoval: true))], None);

        disk = disk.Crash();
        await using EngineHarness crashed = await EngineHarness.OpenAsync(disk, options: Options);
        Assert.That((Describe(harness), Describe(crashed)), Is.EqualTo(("", "")));
        await ChangeAsync(crashed.Engine, 1);
        await using EngineHarness later = await EngineHarness.OpenAsync(disk.Crash(), options: Options);
        Assert.That(Describe(later), Is.EqualTo(Describe(crashed)).And.Not.Empty);
    }

    private static string Describe(EngineHarness harness) =>
        string.Join(' ', harness.Engine.Stored.State.Hashes().Where(kind => kind.Key is < StateKind.Upgrade or Future));

    private static async Task ChangeAsync(StorageEngine engine, int step)
    {
        StateLog state = engine.Stored.State;
        Action change = (step % 6) switch
        {
            0 => () => engine.Tenant(TenantId.Default).Schema.Register("db", "m", $"f{step}", FieldType.Text),
            1 => () => state.Write(engine.Stored.Databases.Additions($"db{step}")),
            2 => () => engine.Metadata.Set("up"u8, MetricType.Gauge, [(byte)('a' + step)], []),
            3 => () => engine.Exemplars.Add(LabelSet.OfMetric("up").Canonical, LabelSet.Of(("id", "a")).Canonical, step, 1),
            4 => () => state.Write(new StateRecord(Future, new TenantId(7), [(byte)step], []) { Shard = null }),
            _ => () => state.Write(state.Removals(record => record.Kind == StateKind.Database || (record.Kind == Future && step < 12))),
        };
        change();
        await Task.WhenAll(state.Kinds.Select(kind => state.SaveAsync(kind, None).AsTask()));
    }

    [GeneratedRegex(@"^[0-9a-f]{4}  |\s", RegexOptions.Multiline)]
    private static partial Regex NotBytes();
}
