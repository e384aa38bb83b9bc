using System.IO.Pipelines;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Embedded;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.StateFiles;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LostFileTests
{
    private const string Data = "/data";

    private readonly InMemoryFileSystem _disk = new(OpenFileRules.Unix);
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddDays(100));

    [Test]
    public void Formats_AreAsDocumented()
    {
        byte[] golden = System.Text.Encoding.UTF8.GetBytes(FormatDocument.Fenced("```json INVENTORY\n"));
        CheckFile.Write(_disk, "/WAL", new FileCheck(3, 4096));

        Assert.That(Inventory.Decode(golden, "").Encode(), Is.EqualTo(golden));
        Assert.That(_disk.ReadAllBytes("/WAL.check"), Is.EqualTo(FormatDocument.Bytes("hex check")));
    }

    [Test]
    public async Task Loss_EvenIfFoundOnAFullDisk_IsReportedUntilRepair([Values("SCHEMA", "DATABASES", "wal")] string name, [Values] bool isFull)
    {
        await RunAsync(WriteAsync);
        _disk.DeleteFile($"{Data}/{name}");
        _disk.DeleteDirectory($"{Data}/{name}");
        InMemoryFileSystem crashed = null!;
        await RunAsync(
            async database =>
            {
                Assert.That(await QueryAsync(database, "SHOW DATABASES"), Is.Not.Empty);
                isFull = false;
                _time.Advance(TimeSpan.FromSeconds(5));
                await WriteAsync(database); // creates the file again
                crashed = _disk.Crash();
            },
            FullWhile(() => isFull));

        await RunAsync(database => Assert.ThatAsync(() => WarningsAsync(database), Throws.Exception.With.Message.Contains("tsdb repair")), crashed);
        Assert.That(Verify(crashed), Has.One.Contains(name));
        Assert.That(Repair(crashed), Does.Contain(name));
        Assert.That(crashed.List($"{Data}/quarantine"), Does.Contain("LOSSES-1"), "a new entry keeps tsdb backup --keep from the earlier backups");
        Assert.That(Verify(crashed), Is.Empty);
        await RunAsync(async database => Assert.That(await WarningsAsync(database), Is.Empty), crashed);
        Assert.That(crashed.List(Data), Does.Contain("DATABASES").And.Not.Contain("DATABASES-UNLABELLED"));
    }

    [Test]
    public async Task Manifest_LostBeforeTheFirstWrite_IsRebuilt()
    {
        await RunAsync(_ => Task.CompletedTask);
        Delete("^MANIFEST$");

        await RunAsync(WriteAsync);

        Assert.That(Verify(_disk), Is.Empty);
    }

    [Test]
    public async Task Repair_CorruptSegmentThatIsReplayedAgain_EndsTheWarning()
    {
        InMemoryFileSystem crashed = null!;
        await RunAsync(async database =>
        {
            await WriteAsync(database);
            await WriteAsync(database);
            crashed = _disk.Crash();
        });
        byte[] segment = crashed.ReadAllBytes($"{Data}/wal/0000/0000000001.log");
        segment[110] ^= 1;
        crashed.WriteAllBytes($"{Data}/wal/0000/0000000001.log", segment);

        Assert.That(Repair(crashed), Does.Contain("0000000001.log"));
        await RunAsync(async database => Assert.That(await WarningsAsync(database), Is.Empty), crashed);
    }

    [Test]
    public async Task Schema_LosesTheExtensionOfAPolicy_ExpiresNothing()
    {
        await RunAsync(database => QueryAsync(database, "CREATE DATABASE d WITH DURATION 1h NAME p"));
        byte[] shorter = _disk.ReadAllBytes($"{Data}/SCHEMA");
        await RunAsync(async database =>
        {
            await QueryAsync(database, "ALTER RETENTION POLICY p ON d DURATION INF");
            await WriteAsync(database);
        });
        _disk.WriteAllBytes($"{Data}/SCHEMA", shorter);

        await RunAsync(database => database.CompactAsync());

        await RunAsync(async database => Assert.That(await database.LabelValuesAsync("__name__", "{db='d'}"), Does.Contain("m_v")));
    }

    [Test]
    public async Task Checkpoint_OlderOnePutBack_IsReportedAndSuppliesNothingOfADeletedTenant(
        [Values("STATE", "SCHEMA", "METADATA", "DATABASES")] string name, [Values] bool repairs)
    {
        TenantEntry[] tenants = [new("first"), new("later") { Incarnation = 1 }, new("recreated"), new("deleted")];
        await FillAsync("old");
        Dictionary<string, byte[]> older = _disk.List(Data).Where(file => file.StartsWith(name, StringComparison.Ordinal))
            .ToDictionary(file => $"{Data}/{file}", file => _disk.ReadAllBytes($"{Data}/{file}"));
        _time.Advance(TimeSpan.FromSeconds(5)); // block ids derive from the clock
        tenants = [.. tenants[..2], new("recreated") { Incarnation = 3 }];
        await FillAsync("new");
        older.ToList().ForEach(file => _disk.WriteAllBytes(file.Key, file.Value));

        Assert.That(repairs ? Repair(_disk) : string.Concat(Verify(_disk)), Does.Contain(name).And.Contain("not the last one written"));
        await RunAsync(database =>
        {
            database.Storage.Stored.Incarnations.Register(tenants);
            Assert.That(database.Storage.Stored.Incarnations.Deleted, Is.Empty);
            Assert.That(
                database.Storage.Stored.State.List(StateFileTable.Find(name)!.Checkpoint!.Kind ?? StateKind.PushedGroup).Select(record => record.Tenant),
                Is.EquivalentTo(tenants[..(name == "STATE" ? 2 : 1)].Select(tenant => TenantId.OfName(tenant.Name))));
            return Task.CompletedTask;
        });
        Assert.That(Verify(_disk), repairs ? Is.Empty : Has.One.Contains(name));

        Task FillAsync(string text) => RunAsync(async database =>
        {
            _disk.ReplaceListed($"{Data}/TENANTS", TenantFile.Encode(tenants));
            foreach (TenantEntry entry in tenants)
            {
                TenantStore tenant = database.Storage.Tenant(TenantId.OfName(entry.Name));
                tenant.Schema.Register("d", "m", text, FieldType.Text);
                tenant.Metadata.Set(System.Text.Encoding.UTF8.GetBytes(text), MetricType.Gauge, [], []);
                await tenant.Databases.AddAsync(text);
                database.Storage.Stored.State.Write(
                    new StateRecord(StateKind.Incarnation, tenant.Id, [], BitConverter.GetBytes(entry.Incarnation)),
                    new StateRecord(StateKind.PushedGroup, tenant.Id, [], []));
            }

            database.Write(LabelSet.OfMetric("up"), 1, 1);
            await database.CompactAsync();
        });
    }

    [Test]
    public async Task Snapshot_CheckpointReplacedMeanwhile_HasNoLoss()
    {
        await RunAsync(WriteAsync);
        _disk.CreateDirectory("/copy");
        var racing = new FaultyFileSystem(_disk) { BeforeCall = (_, path) => ReplaceIf(path == "/copy/SCHEMA") };

        new SharedFiles(racing, CancellationToken.None).CopyStateFiles(new DataDirectory(Data), new DataDirectory("/copy"));

        Assert.That(_disk.ReadAllBytes("/copy/DATABASES"), Has.Length.EqualTo(RecordFormat.HeaderBytes));
        Assert.That(Verify(_disk, "/copy"), Has.None.Contains("DATABASES"));

        void ReplaceIf(bool isDue)
        {
            if (isDue)
            {
                StateCheckpoints.Replace(_disk, Data, StateFileTable.Find("DATABASES")!.Checkpoint!, []);
            }
        }
    }

    [Test]
    public async Task Tombstones_BothLost_DoNotOpenUntilRepair([Values] bool areTruncated)
    {
        await RunAsync(async database =>
        {
            await WriteAsync(database);
            await database.DeleteAsync("m_v");
        });
        foreach (string path in (string[])[$"{Data}/TOMBSTONES", $"{Data}/TOMBSTONES.copy"])
        {
            byte[] header = _disk.ReadAllBytes(path)[..RecordFormat.HeaderBytes];
            _disk.DeleteFile(path);
            _disk.WriteAllBytes(areTruncated ? path : "/elsewhere", header);
        }

        await Assert.ThatAsync(() => RunAsync(WriteAsync), Throws.TypeOf<CorruptionException>().With.Message.Contains("could reappear"));
        Assert.That(Repair(_disk), Does.Contain("may reappear"));
        await RunAsync(WriteAsync);
    }

    [Test]
    public async Task Snapshot_FileDeletedWhileOpen_ReportsItToo() => await RunAsync(async database =>
    {
        await WriteAsync(database);
        Assert.That(Verify(_disk, await database.SnapshotAsync()), Is.Empty);
        _disk.DeleteFile($"{Data}/SCHEMA");
        Assert.That(Verify(_disk, await database.SnapshotAsync()), Has.One.Contains("SCHEMA"));
    });

    [Test]
    public async Task EarlierRelease_OpenedOnAFullDisk_GetsItsInventoryLater()
    {
        await RunAsync(WriteAsync);
        Delete("^INVENTORY|check$");
        await RunAsync(async database => Assert.That(await WarningsAsync(database), Is.Empty), FullWhile(() => true));
        await RunAsync(async database => Assert.That(await WarningsAsync(database), Is.Empty));

        Delete("^SCHEMA$");

        Assert.That(Verify(_disk), Has.One.Contains("SCHEMA"));
    }

    [Test]
    public async Task Crash_BeforeAnyCall_NeverLooksLikeALoss([Values] CrashSurvivors survivors)
    {
        var images = new List<(string Call, InMemoryFileSystem Disk)>();
        _disk.BeforeCall = (call, path) => images.Add(($"{call} {path}", _disk.Crash(survivors, images.Count)));
        await RunAsync(async database =>
        {
            await WriteAsync(database);
            await QueryAsync(database, "CREATE DATABASE other; DROP DATABASE other");
            await database.DeleteAsync("m_v");
            await database.CompactAsync();
            await WriteAsync(database);
        });

        foreach ((string call, InMemoryFileSystem image) in images)
        {
            Assert.That(Verify(image), Is.Empty, call);
        }

        foreach ((string call, InMemoryFileSystem image) in TestSize.Sample(images))
        {
            await RunAsync(_ => Task.CompletedTask, image);
            Assert.That(Verify(image), Is.Empty, call);
        }
    }

    [Test]
    public async Task Verify_WhileFilesAreRewritten_FindsNothing() => await RunAsync(async database =>
    {
        Task changing = Task.Run(async () =>
        {
            for (int round = 0; round < TestSize.Of(30, 1000); round++)
            {
                await WriteAsync(database);
                await QueryAsync(database, "DROP DATABASE d");
                await database.CompactAsync();
            }
        });
        var found = new List<string>();
        while (!changing.IsCompleted)
        {
            found.AddRange(Verify(_disk));
        }

        await changing;
        Assert.That(found, Is.Empty);
    });

    [TestCase("^TOKENS$")]
    [TestCase("^(TOKENS|INVENTORY)$")]
    [TestCase("^(TOKENS|INVENTORY)")]
    [TestCase(".")]
    public async Task Tokens_LostWithOtherFiles_StayRequiredAfterAnImportAndARepair(string pattern)
    {
        await RunAsync(WriteAsync);
        _disk.ReplaceListed($"{Data}/TOKENS", TokenFile.Encode([], "a2V5"));
        Delete(pattern);
        InMemoryFileSystem unopened = _disk.Crash();

        await RunAsync(WriteAsync);

        Assert.That(() => Repair(_disk), Throws.TypeOf<CorruptionException>().With.Message.Contains("tsdb token reset"));
        Assert.That(() => Repair(unopened), Throws.TypeOf<CorruptionException>().With.Message.Contains("tsdb token reset"));
    }

    [Test]
    public async Task TokenReset_OnlyOnAStoppedDirectory_EndsTheLoss()
    {
        using var directory = new TemporaryDirectory();
        await using (await TimeSeriesDatabase.OpenAsync(directory.Path))
        {
            PhysicalFileSystem.Instance.ReplaceListed(directory["TOKENS"], "corrupt"u8);
            Assert.That(Reset, Throws.TypeOf<DataFolderException>().With.Message.Contains("in use"));
        }

        Reset();

        Assert.That(Verify(PhysicalFileSystem.Instance, directory.Path), Is.Empty);
        Assert.That(Path.Combine(directory["quarantine"], "TOKENS-1"), Does.Exist);

        void Reset() => TokenResetVerb.Run(directory.Path, allowsUnlocked: false, new TextConsole().Console);
    }

    [Test]
    public async Task Repair_LostTenantsAndSchemaOfAClusterNode_RecreatesTheTenantsAndRequiresAResync()
    {
        await RunAsync(WriteAsync);
        _disk.ReplaceListed($"{Data}/USAGE", UsageFile.Encode([("shop", default)]));
        _disk.ReplaceListed($"{Data}/TENANTS", TenantFile.Encode([new TenantEntry("shop")]));
        _disk.WriteAllBytes($"{Data}/DIRECTORY_ID", "1"u8);
        Delete("^(TENANTS|SCHEMA)$");

        Repair(_disk);

        Assert.That(TenantFile.Decode(_disk.ReadAllBytes($"{Data}/TENANTS"), "").Select(tenant => tenant.Name), Is.EquivalentTo((string[])["shop", "*"]));
        Assert.That(_disk.List(Data), Does.Not.Contain("DIRECTORY_ID"));
    }

    private static string[] Verify(IFileSystem disk, string path = Data) => [.. new StateFileVerifier(disk, path).Verify().Select(found => found.Message)];

    private static string Repair(IFileSystem disk)
    {
        var console = new TextConsole();
        RepairVerb.Run(Data, disk, console.Console, CancellationToken.None);
        return console.Text;
    }

    private static async Task WriteAsync(TimeSeriesDatabase database)
    {
        await database.Databases.AddAsync("d");
        var request = new LineProtocolRequest { ReceivedNs = 0, DatabaseLabel = "d" };
        await database.WriteLineProtocolAsync(PipeReader.Create(new MemoryStream([.. "m v=1,s=\"on\" 1"u8])), request);
        await database.SyncAsync();
    }

    private static Task<string[]> WarningsAsync(TimeSeriesDatabase database) => QueryAsync(database, "SELECT v FROM m");

    private static async Task<string[]> QueryAsync(TimeSeriesDatabase database, string query) =>
        [.. (await database.QueryInfluxQLAsync(query, new() { Database = "d" })).Statements.SelectMany(statement => statement.Warnings)];

    private FaultyFileSystem FullWhile(Func<bool> isFull) => new(_disk)
    {
        BeforeCall = (call, path) => _ = call == FileCall.Write && isFull() ? throw new DiskFullException(path) : 0,
    };

    private void Delete(string pattern)
    {
        _disk.List(Data).Where(name => Regex.IsMatch(name, pattern)).ToList().ForEach(name => _disk.DeleteFile($"{Data}/{name}"));
        _disk.SyncDirectory(Data);
    }

    private async Task RunAsync(Func<TimeSeriesDatabase, Task> work, IFileSystem? disk = null)
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(Data, new TimeSeriesDatabaseOptions
        {
            FileSystem = disk ?? _disk,
            TimeProvider = _time,
            Storage = new StorageOptions { ShardCount = 1, WalSegmentBytes = 1 << 20, LabelsDatabasesWhenNew = true, EnforceRetentionPolicies = true },
        });
        await work(database);
    }
}
