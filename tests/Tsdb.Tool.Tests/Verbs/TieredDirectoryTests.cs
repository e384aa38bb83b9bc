using System.CommandLine;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.ObjectStorage;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tiering;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Testing.Files;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

/// <summary>The verbs on a data directory with one tiered block, whose tier is a directory.</summary>
public sealed class TieredDirectoryTests
{
    private TemporaryDirectory _directory = null!;
    private string[] _written = [];

    private string Data => _directory["data"];

    [SetUp]
    public async Task TierAsync()
    {
        _directory = new TemporaryDirectory();
        await using TimeSeriesDatabase database = await OpenAsync("data", "tier");
        var (batch, random) = (new SampleBatch(), new Random(1));
        for (int i = 0; i < 100_000; i++)
        {
            batch.Add(LabelSet.OfMetric("cpu", ("host", $"{i % 10}")), SmallDatabase.StartNs + (i * 1_000_000L), random.NextDouble());
        }

        await database.WriteAsync(batch);
        _written = await ReadAsync(database);
        await database.CompactAsync();
        await database.Storage.Tiering!.SyncAsync(CancellationToken.None);
        Assert.That(Find("data/blocks", "chunks.*"), Is.Empty);
    }

    [TearDown]
    public void Delete() => _directory.Dispose();

    [Test]
    public async Task BackupAndRestore_WithoutTheOriginalTier_ReproduceTheSamples()
    {
        Assert.That(await RunAsync(BackupVerb.Create(), Data, _directory["backups"]), Is.Zero);
        Directory.Move(_directory["tier/blocks"], _directory["away"]);
        Assert.That(await RunAsync(BackupVerb.Create(), Data, _directory["backups"]), Is.Zero, "the second backup has the chunks already");

        Assert.That(await RunAsync(RestoreVerb.Create(), _directory["backups"], _directory["local"]), Is.Zero);
        Assert.That(await RunAsync(RestoreVerb.Create(), _directory["backups"], _directory["tiered"], "--tier", _directory["other"]), Is.Zero);

        Assert.That(await ReadAsync("local", tier: null), Is.EqualTo(_written));
        Assert.That(await RunAsync(VerifyVerb.Create(), _directory["local"], "--samples"), Is.Zero);
        Assert.That(Find("tiered/blocks", "chunks.*"), Is.Empty);
        Assert.That(await RunAsync(VerifyVerb.Create(), _directory["tiered"], "--tier"), Is.Zero);
        Assert.That(await ReadAsync("tiered", "other"), Is.EqualTo(_written));
    }

    [Test]
    public async Task Backup_CorruptObject_DoesNotSucceed()
    {
        SmallDatabase.Flip(Find("tier", "chunks.0").Single(), 5000);

        Assert.That(await RunAsync(BackupVerb.Create(), Data, _directory["backups"]), Is.EqualTo(1));
    }

    [Test]
    public async Task Verify_WithoutTier_NamesTheBlockThatItSkipped()
    {
        var console = new TextConsole();

        Assert.That(await VerifyVerb.RunAsync(Data, readsSamples: true, console.Console, CancellationToken.None), Is.Zero);
        Assert.That(console.Text, Does.Contain(Path.GetFileName(Directory.GetDirectories(_directory["data/blocks"]).Single())).And.Contain("--tier"));
    }

    [TestCase("tier", "chunks.0")]
    [TestCase("tier", "index.0")]
    [TestCase("tier", "meta.json")]
    [TestCase("tier", "parity.dat")]
    [TestCase("data/blocks", "index.dat")]
    public async Task Repair_CorruptPage_RestoresIt(string directory, string file)
    {
        SmallDatabase.Flip(Find(directory, file).Single(), 300);
        Assert.That(await RunAsync(VerifyVerb.Create(), Data, "--tier"), Is.EqualTo(1));

        Assert.That(await RunAsync(RepairVerb.Create(), Data), Is.Zero);

        Assert.That(await RunAsync(VerifyVerb.Create(), Data, "--tier"), Is.Zero);
        Assert.That(await ReadAsync("data", "tier"), Is.EqualTo(_written));
    }

    [Test]
    public async Task Repair_HalfOfAnObjectIsLost_KeepsTheIntactChunks()
    {
        SmallDatabase.Truncate(Find("tier", "chunks.0").Single(), 300_000);

        Assert.That(await RunAsync(RepairVerb.Create(), Data), Is.Zero);

        Assert.That(await RunAsync(VerifyVerb.Create(), Data, "--tier"), Is.Zero);
        string[] kept = await ReadAsync("data", "tier");
        Assert.That(kept, Has.Length.InRange(_written.Length / 4, _written.Length - 1));
        Assert.That(kept.Except(_written), Is.Empty);
    }

    [TestCase("tier", "meta.json")]
    [TestCase("tier", "parity.dat")]
    [TestCase("tier", "index.0")]
    [TestCase("data/blocks", "meta.json")]
    [TestCase("data/blocks", "index.dat")]
    [TestCase("data/blocks", "*")]
    [TestCase("data", "MANIFEST")]
    public async Task Repair_MissingFiles_RestoresThem(string directory, string files)
    {
        Array.ForEach(Find(directory, files), File.Delete);
        Assert.That(await RunAsync(VerifyVerb.Create(), Data, "--tier"), Is.EqualTo(1));

        Assert.That(await RunAsync(RepairVerb.Create(), Data), Is.Zero);

        Assert.That(await RunAsync(VerifyVerb.Create(), Data, "--tier"), Is.Zero);
        Assert.That(await ReadAsync("data", "tier"), Is.EqualTo(_written));
    }

    [Test]
    public async Task Repair_TierFileIsTruncated_SucceedsWithoutTheTier()
    {
        SmallDatabase.Truncate(_directory["data/TIER"], 10);

        Assert.That(await RunAsync(RepairVerb.Create(), Data), Is.Zero);
        Assert.That(await ReadAsync("data", "tier"), Is.EqualTo(_written));
    }

    [Test]
    public async Task Repair_BlocksAreLostAndTheHolderIsOfRelease030_RestoresThem()
    {
        foreach (string holder in Find("tier/holders", "*"))
        {
            await File.WriteAllBytesAsync(holder, (HolderFile.Decode(await File.ReadAllBytesAsync(holder), holder) with { Grace = null }).Encode());
        }

        Directory.Delete(_directory["data/blocks"], recursive: true);

        Assert.That(await RunAsync(RepairVerb.Create(), Data), Is.Zero);
        Assert.That(await ReadAsync("data", "tier"), Is.EqualTo(_written));
    }

    [Test]
    public async Task Repair_ChunksHaveNotArrivedYet_GivesThemUpOnlyOnRequest([Values] bool discards)
    {
        string chunks = Find("tier", "chunks.0").Single();
        File.Move(chunks, _directory["late"]);

        await Assert.ThatAsync(() => RunAsync(RepairVerb.Create(), Data), Throws.TypeOf<DataFolderException>().With.Message.Contains("--discard-missing"));
        Assert.That(discards ? await RunAsync(RepairVerb.Create(), Data, "--discard-missing") : 0, Is.Zero);
        File.Move(_directory["late"], chunks);

        await using TimeSeriesDatabase database = await OpenAsync("data", "tier");
        Assert.That(await ReadAsync(database), discards ? Is.Empty : Has.Length.EqualTo(_written.Length));
        await database.Storage.Tiering!.RecoverAsync(new RecoveryRequest(), CancellationToken.None);
        Assert.That(await ReadAsync(database), Is.EqualTo(_written));
    }

    [Test]
    public async Task Verify_HolderIsLost_ReportsItUntilTheServerRewritesIt([Values] bool isDeleted)
    {
        Array.ForEach(Find("tier/holders", "*"), isDeleted ? File.Delete : holder => SmallDatabase.Flip(holder, 30));
        Assert.That(await RunAsync(VerifyVerb.Create(), Data, "--tier"), Is.EqualTo(1));

        await using TimeSeriesDatabase database = await OpenAsync("data", "tier");
        await database.Storage.Tiering!.SyncAsync(CancellationToken.None);

        Assert.That(await RunAsync(VerifyVerb.Create(), Data, "--tier"), Is.Zero);
    }

    [Test]
    public async Task Recover_DayWasRolledUpWithoutTheBlock_CountsAllSamples()
    {
        Directory.Delete(Data, recursive: true);
        var hourly = new RollupRule([new(Model.Matching.MatchType.Equal, "__name__", "cpu")], TimeSpan.FromHours(1), Retention: null);
        await using TimeSeriesDatabase database = await OpenAsync("data", "tier", hourly);
        var day = DateTimeOffset.UnixEpoch.AddDays(SmallDatabase.StartNs / 86_400_000_000_000);
        database.Write(LabelSet.OfMetric("cpu", ("host", "0")), SmallDatabase.StartNs + 1, 1);
        database.Write("later", day.AddDays(20), 1);
        await database.CompactAsync();

        await database.Storage.Tiering!.RecoverAsync(new RecoveryRequest(), CancellationToken.None);

        Assert.That(await CountAsync(), Is.EqualTo(_written.Length + 1));
        await database.CompactAsync();
        Assert.That(await CountAsync(), Is.EqualTo(_written.Length + 1));

        async Task<double> CountAsync() => (await database.QueryAsync("scalar(sum(count_over_time(cpu[3d])))", day.AddDays(2))).Scalar;
    }

    private static Task<int> RunAsync(Command verb, params string[] arguments) =>
        verb.Parse(arguments).InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });

    private static async Task<string[]> ReadAsync(TimeSeriesDatabase database) =>
    [
        .. (await database.SelectAsync([], DateTimeOffset.MinValue, DateTimeOffset.MaxValue).ToArrayAsync())
            .OrderBy(series => series.Labels).SelectMany(series => series.Samples.Select(sample => $"{sample.TimestampNs} {sample.Value:R}")),
    ];

    private async Task<string[]> ReadAsync(string directory, string? tier)
    {
        await using TimeSeriesDatabase database = await OpenAsync(directory, tier);
        return await ReadAsync(database);
    }

    private string[] Find(string directory, string pattern) => Directory.GetFiles(_directory[directory], pattern, SearchOption.AllDirectories);

    private Task<TimeSeriesDatabase> OpenAsync(string directory, string? tier, params RollupRule[] rollups) => TimeSeriesDatabase.OpenAsync(
        _directory[directory],
        new TimeSeriesDatabaseOptions
        {
            Storage = new StorageOptions
            {
                RollupRules = rollups,
                Tier = tier is null ? null : new(new TierAddress(_directory[tier]), address => new DirectoryStore(PhysicalFileSystem.Instance, address.Url)),
            },
        });
}
