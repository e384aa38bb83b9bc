using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;
using static Tsdb.Storage.Tests.Tiering.TieredEngine;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>What a read of tiered chunks costs, and how it fails.</summary>
public sealed class TierReadingTests
{
    private MemoryObjectStore _store = null!;
    private TieredEngine _node = null!;

    private string Chunks => $"blocks/{_store.Blocks[0]}/chunks.0";

    [SetUp]
    public async Task StartAsync() => _node = await new TieredEngine(_store = new MemoryObjectStore()).StartAsync();

    [TearDown]
    public async Task StopAsync()
    {
        await _node.DisposeAsync();
        _store.Dispose();
    }

    [Test]
    public async Task Read_ColdCache_MakesFewRequestsPerBlock()
    {
        LabelSet[] series = [.. Enumerable.Range(0, 200).Select(i => LabelSet.OfMetric($"m{i / 40}", ("host", $"{i % 40}")))];
        var metric = new LabelMatcher(MatchType.Equal, "__name__", "m1");
        await _node.WriteAsync(series, Days(0, 16), count: 4000);
        await _node.SyncAsync();

        Assert.That(await ColdRequestsAsync(() => Assert.That(_node.Harness.ReadAll(metric, Host(7)), Has.Count.EqualTo(1))), Is.InRange(2, 2 * 2));
        Assert.That(await ColdRequestsAsync(() => Assert.That(_node.Harness.ReadAll(metric), Has.Count.EqualTo(40))), Is.InRange(2, 2 * 3));
        _store.Requests.Clear();
        Assert.That(_node.Harness.ReadAll(metric), Has.Count.EqualTo(40));
        Assert.That(_store.Requests, Is.Empty);
    }

    [Test]
    public async Task StartLabelsAndDeletion_MakeNoRequest()
    {
        await TierAsync();
        _store.BeforeRequest = MemoryObjectStore.Refuse;

        Assert.That(await ColdRequestsAsync(List), Is.Zero);
        await _node.DeleteAsync(1, Days(2, 3));
        await _node.Tiering.Holder.PublishAsync(CancellationToken.None); // as the background loop does
        Assert.That(_store.Requests, Is.Empty);

        void List()
        {
            var selection = new SeriesSelection([Host(1)], Days(2, 3)) { LabelsOnly = true };
            Assert.That(_node.Engine.Series.LabelNames(selection, CancellationToken.None), Is.EqualTo(new[] { "__name__", "host" }));
            Assert.That(_node.Engine.Series.LabelValues("host", selection, CancellationToken.None), Is.EqualTo(new[] { "1" }));
            using ISeriesCursor cursor = _node.Engine.Series.Select(selection, CancellationToken.None);
            Assert.That(cursor.MoveNext(), Is.True);
        }
    }

    [Test]
    public async Task Read_TenTimesTheCache_IsCorrectAndStaysWithinTheLimit()
    {
        const int LimitBytes = 1 << 20;
        await _node.WriteAsync(Enumerable.Range(0, 200).Select(Cpu), Days(0, 32), count: 8000);
        Dictionary<LabelSet, Sample[]> written = _node.Harness.ReadAll();
        await _node.SyncAsync();
        _node.Tier = _node.Tier! with { CacheBytes = LimitBytes };
        await _node.StartAsync();
        _store.BeforeRequest = (_, stop) => Task.Delay(Random.Shared.Next(3), stop);

        Dictionary<LabelSet, Sample[]>[] scans = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Factory.StartNew(
            () => _node.Harness.ReadAll(), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

        Assert.That(_node.Status.TieredBytes, Is.GreaterThan(10 * LimitBytes));
        Assert.That(scans.Select(scan => scan.Count(series => series.Value.SequenceEqual(written[series.Key]))), Has.All.EqualTo(200));
        Assert.That(_node.Disk.ReadAllBytes(new DataDirectory("/data").TierCache), Has.Length.InRange(LimitBytes / 2, LimitBytes));
    }

    [Test]
    public async Task Read_CacheDiskIsFull_StillSucceeds()
    {
        string[] written = await TierAsync();
        _node.Disk.BeforeCall = (call, path) => _ = call == FileCall.Write ? throw new DiskFullException(path) : 0;

        Assert.That(_node.ReadAll(), Is.EqualTo(written));
        _node.Disk.BeforeCall = null;
    }

    [Test]
    public async Task Outage_FailsColdReadsAndUploadsOnly_AndEndsUnattended()
    {
        string[] written = await TierAsync();
        _store.BeforeRequest = MemoryObjectStore.Refuse;

        Assert.That(_node.ReadAll, Throws.TypeOf<UnavailableException>().With.Message.StartsWith("The storage tier memory://tier is unavailable."));
        await _node.WriteAsync([Cpu(9)], Days(16, 24), count: 100);
        Assert.That(_node.SyncAsync, Throws.TypeOf<UnavailableException>());
        Assert.That((_node.Status.PendingBlocks, _node.Status.LastError?.Contains("refused", StringComparison.Ordinal)), Is.EqualTo((1, true)));
        _node.Harness.Notes = new ReadingNotes { AllowsPartial = true };
        Assert.That(_node.Harness.ReadAll().Keys, Is.EqualTo(new[] { Cpu(9) }));
        Assert.That(_node.Harness.Notes.Warnings, Has.One.StartsWith("The result is incomplete."));

        (_store.BeforeRequest, _node.Harness.Notes) = (null, null);
        Assert.That(_node.ReadAll(), Has.Length.EqualTo(written.Length + 1).And.SupersetOf(written));
        await Eventually.HoldsAsync(
            () =>
            {
                _node.Time.Advance(10.Seconds());
                return Task.FromResult(_node.Status is { TieredBlocks: 2, LastError: null });
            },
            1.Minutes(),
            () => $"{_node.Status}");
    }

    [Test]
    public async Task Read_StoreDoesNotRespond_FailsAfterFourSeconds()
    {
        await TierAsync();
        _store.BeforeRequest = (_, stop) =>
        {
            _node.Time.Advance(4.Seconds());
            return Task.Delay(Timeout.Infinite, stop);
        };

        Assert.That(_node.ReadAll, Throws.TypeOf<UnavailableException>().With.Message.EndsWith("No response within 4 s."));
    }

    [Test]
    public async Task Read_BytesAlteredInTransitOnce_FetchesThemAgain()
    {
        string[] written = await TierAsync();
        int responses = 0;
        _store.InTransit = (_, bytes) => bytes[bytes.Length / 2] ^= (byte)(Interlocked.Increment(ref responses) == 1 ? 1 : 0);

        Assert.That(_node.ReadAll(), Is.EqualTo(written));
        Assert.That(responses, Is.EqualTo(2));
    }

    [TestCase("altered")]
    [TestCase("truncated")]
    [TestCase("missing")]
    public async Task Read_CorruptObject_IsReported(string damage)
    {
        await TierAsync();
        byte[] bytes = _store[Chunks];
        bytes[bytes.Length / 2] ^= 1;
        _store[Chunks] = damage == "truncated" ? bytes[..(bytes.Length / 2)] : bytes;
        _store.Remove(damage == "missing" ? Chunks : "");

        Assert.That(_node.ReadAll, Throws.InstanceOf<CorruptionException>());
        _node.Harness.Notes = new ReadingNotes();
        Assert.That(_node.Harness.ReadAll().Sum(series => series.Value.Length), Is.LessThan(3 * 400));
        Assert.That(_node.Harness.Notes.Warnings, Is.Not.Empty);
    }

    [Test]
    public async Task Start_WithAnEmptyStore_NeitherFencesNorWrites()
    {
        string[] written = await TierAsync();
        using var wrong = new MemoryObjectStore();
        TierOptions right = _node.Tier!;
        _node.Tier = new TierOptions(new TierAddress("memory://wrong"), _ => wrong);
        await _node.StartAsync();

        Assert.That(_node.ReadAll, Throws.TypeOf<UnavailableException>().With.Message.Contains("none of the objects"));
        Assert.That(_node.SyncAsync, Throws.TypeOf<UnavailableException>());
        Assert.That(wrong.Names, Is.Empty);
        _node.Tier = right;
        Assert.That((await _node.StartAsync()).ReadAll(), Is.EqualTo(written));
    }

    [Test]
    public async Task Sync_UploadDoesNotReadBack_KeepsTheLocalChunks()
    {
        await _node.WriteAllKindsAsync([0], Days(0, 8));
        string[] written = _node.ReadAll();
        _store.InTransit = (_, bytes) => bytes[^1] ^= 1;

        Assert.That(_node.SyncAsync, Throws.TypeOf<UnavailableException>().With.Message.Contains("did not read back"));
        Assert.That(_node.FilesNamed("chunks.dat"), Has.Length.EqualTo(1));

        _store.InTransit = null;
        await _node.PassGraceAsync();
        Assert.That((_node.Status.TieredBlocks, _store.Blocks.Length), Is.EqualTo((1, 1)));
        Assert.That(_node.ReadAll(), Is.EqualTo(written));
    }

    private async Task<string[]> TierAsync()
    {
        await _node.WriteAllKindsAsync([0, 1, 2], Days(0, 8));
        string[] written = _node.ReadAll();
        await _node.SyncAsync();
        Assert.That(_node.FilesNamed("chunks.dat"), Is.Empty);
        return written;
    }

    // Includes the requests of the start.
    private async Task<int> ColdRequestsAsync(Action read)
    {
        await _node.DisposeAsync();
        _store.Requests.Clear();
        await _node.StartAsync();
        read();
        return _store.Requests.Count;
    }
}
