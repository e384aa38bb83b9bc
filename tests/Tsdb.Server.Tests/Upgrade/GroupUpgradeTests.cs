using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Cluster.Upgrade;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Server.Tests.Push;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Groups;
using Tsdb.Storage.Records;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Upgrade;

public sealed class GroupUpgradeTests
{
    [Test]
    public async Task Step_InterruptedAfterAnyRecord_LosesAndRevivesNothing([Range(0, 9)] int records)
    {
        await using Node node = await Node.OpenAsync(new InMemoryFileSystem(), "/data");
        node.StoreOld(("default", "a"), ("default", "b"));
        await node.Upgrade.StepAsync(default);
        Assert.That((await NamesAsync(node), await NamesAsync(node.Upgrade)), Is.EqualTo(("", "a b a b")), "a standby may still return samples");

        (node.Lagging, node.RecordsLeft) = (null, records);
        Assert.That(() => node.Upgrade.StepAsync(default), records < 9 ? Throws.TypeOf<IOException>() : Throws.Nothing);
        node.Restart();
        await node.SetAsync("a", exists: false);
        await node.SetAsync("c");
        await node.Upgrade.StepAsync(default);
        Assert.That((await NamesAsync(node), await NamesAsync(node.Upgrade)), Is.EqualTo(("b c b c", "b c b c")));

        foreach ((string deleted, string left) in ((string, string)[])[("b", "c c"), ("c", "")])
        {
            await node.SetAsync(deleted, exists: false);
            node.State.Write(node.State.Removals(record => record.Kind == StateKind.Upgrade)); // as corruption could
            node.Restart();
            await node.Upgrade.StepAsync(default);
            Assert.That(await NamesAsync(node), Is.EqualTo(left));
        }
    }

    [Test]
    public async Task Step_SamplesExpiredOrTenantDeleted_KeepsOnlyTheRulesOfTheFile()
    {
        await using Node node = await Node.OpenAsync(new InMemoryFileSystem(), "/data");
        node.StoreOld(("default", "a"), ("shop", "b"));
        await node.Reserved.DeleteAsync([[]], TimeRange.All, default);

        (node.Deleted, node.Lagging) = ("shop", null);
        await node.Upgrade.StepAsync(default);

        Assert.That(await NamesAsync(node), Is.EqualTo("a"));
    }

    [Test]
    public async Task Write_BeforeTheFirstStep_ConvertsFirstAndSurvivesAnInterruption([Range(0, 6)] int records)
    {
        await using Node node = await Node.OpenAsync(new InMemoryFileSystem(), "/data");
        node.StoreOld(("default", "a"), ("default", "b"));
        node.RecordsLeft = records;
        Assert.That(() => node.SetAsync("c"), Throws.TypeOf<IOException>());

        node.Restart();
        await node.SetAsync("c");

        Assert.That(await NamesAsync(node), Is.EqualTo("a b c a b c"));
    }

    [Test]
    public async Task Step_StandbyStaysAway_ConvertsBeforeTheSamplesExpire()
    {
        await using Node node = await Node.OpenAsync(new InMemoryFileSystem(), "/data");
        node.StoreOld(("default", "a"));
        Assert.That(await node.Upgrade.StepAsync(default), Does.Contain("standby:9202"));

        node.Time.Advance(TimeSpan.FromMinutes(10));
        await node.Upgrade.StepAsync(default);

        Assert.That(await NamesAsync(node), Is.EqualTo("a a"));
    }

    [Test]
    public async Task SingleServer_WithSamples_ConvertsThem()
    {
        using var directory = new TemporaryDirectory();
        await using (Node node = await Node.OpenAsync(PhysicalFileSystem.Instance, directory["old"]))
        {
            node.StoreOld(("default", "a"), ("default", "b"));
        }

        await using PushHarness harness = await PushHarness.StartAsync(("Rules:Api", "true"));
        await harness.RestartAsync(directory["old"]);
        await Eventually.HoldsAsync(
            () => Task.FromResult(new FileInfo(Path.Combine(directory["old"], RulesFile.Name)).Length == RulesFile.Empty.Length),
            Eventually.MaxWait,
            () => "The upgrade has not finished.");
        await harness.SucceedAsync("DELETE /metrics/job/a");
        await harness.SucceedAsync("DELETE /config/v1/rules/team/a");
        await harness.RestartAsync(directory["old"]);
        await harness.RepeatLaterAsync();

        Assert.That((await harness.ValuesAsync("up"), (await harness.SendAsync("GET /config/v1/rules")).Text), Is.EqualTo(("1", "\"team\":\n- name: b\n")));
    }

    private static async Task<string> NamesAsync(IHomeState state) => string.Join(' ', Enumerable.Concat(
        (await state.ReadAsync(StateKind.RuleGroup, default)).Select(record => RuleRecords.Decode(record).Name).Order(),
        PushedRecords.Decode(await state.ReadAsync(StateKind.PushedGroup, default)).Select(group => group.Id.Key["job"]).Order()));

    // A primary whose state records fail on demand.
    private sealed class Node(StorageEngine engine, IFileSystem files, string directory) : IHomeState, IAsyncDisposable
    {
        public GroupUpgrade Upgrade { get; private set; } = null!;

        public string? Lagging { get; set; } = "standby:9202";

        public FakeTimeProvider Time { get; } = new();

        public string? Deleted { get; set; }

        public int RecordsLeft { get; set; }

        public StateLog State => engine.Stored.State;

        public ITenantData Reserved => engine.Tenant(TenantEntry.ReservedId);

        public static async Task<Node> OpenAsync(IFileSystem files, string directory)
        {
            var services = new StorageServices(files, TimeProvider.System, new Random(1), NullLoggerFactory.Instance);
            var node = new Node(await StorageEngine.OpenAsync(directory, new StorageOptions(), services, CancellationToken.None), files, directory);
            node.Restart();
            return node;
        }

        public void Restart()
        {
            RecordsLeft = int.MaxValue;
            Upgrade = new GroupUpgrade(this, new GroupUpgradeHost(engine, directory, files, Time, NullLogger.Instance)
            {
                Reserved = () => Reserved,
                FindTenant = name => name == Deleted ? null : TenantId.OfName(name),
                IsHomePrimary = () => true,
                RoutingVersion = () => 0,
                FindLaggingStandbyAsync = _ => Task.FromResult<string?>(Lagging),
            });
        }

        /// <summary>Stores each as a rule group in the file RULES, and as the samples of a pushed group.</summary>
        public void StoreOld(params (string Tenant, string Name)[] groups)
        {
            byte[] file = RulesFile.Empty;
            var batch = new WriteBatch(Reserved.Appender.ShardCount);
            foreach ((string tenant, string name) in groups)
            {
                byte[] json = JsonSerializer.SerializeToUtf8Bytes(new { tenant, @namespace = "team", name, yaml = $"name: {name}" });
                file = [.. file, .. RecordFormat.EncodeRecord(json, file.Length)];
                (string, string)[] labels = [("key", Convert.ToBase64String(LabelSet.Of(("job", name)).Canonical)), ("tenant", tenant)];
                foreach (string metric in (string[])[$"{Convert.ToBase64String(LabelSet.OfMetric("up", ("job", name)).Canonical)} up", "group"])
                {
                    batch.Add(Reserved.Appender.Resolve(LabelSet.OfMetric(metric, labels).Canonical), 1, 1);
                }
            }

            Reserved.Appender.Append(batch);
            StateFileTable.Find(RulesFile.Name)!.Replace(files, directory, file);
        }

        /// <summary>Stores or deletes a rule group and a pushed group.</summary>
        public async Task SetAsync(string name, bool exists = true, string tenant = TenantId.DefaultName)
        {
            StateRecord rule = RuleRecords.Encode(TenantId.OfName(tenant), new StoredGroup(tenant, "team", name, $"name: {name}"));
            var series = new Dictionary<LabelSet, PushedValue> { [LabelSet.OfMetric("up", ("job", name))] = new("up", 1) };
            foreach (StateRecord record in PushedRecords.Encode(rule.Tenant, new GroupId(tenant, LabelSet.Of(("job", name))), series).Append(rule))
            {
                await Upgrade.WriteAsync(tenant, record.Kind, [exists ? record : record.AsRemoval()], default);
                await Upgrade.SaveAsync(record.Kind, default);
            }
        }

        public object GenerationOf(StateKind kind) => this;

        public Task<StateRecord[]> ReadAsync(StateKind kind, CancellationToken cancellationToken) => Task.FromResult(State.List(kind));

        public Task WriteAsync(string tenant, StateKind kind, StateRecord[] records, CancellationToken cancellationToken)
        {
            State.Write(records.Take(RecordsLeft));
            return (RecordsLeft -= records.Length) < 0 ? throw new IOException("Interrupted.") : Task.CompletedTask;
        }

        public Task SaveAsync(StateKind kind, CancellationToken cancellationToken) => State.SaveAsync(kind, cancellationToken).AsTask();

        public ValueTask DisposeAsync() => engine.DisposeAsync();
    }
}
