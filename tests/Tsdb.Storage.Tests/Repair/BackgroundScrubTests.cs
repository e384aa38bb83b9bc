using Microsoft.Extensions.Time.Testing;
using Tsdb.Storage.Tests.Blocks;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using static Tsdb.Storage.Tests.Repair.ReplicaPair;

namespace Tsdb.Storage.Tests.Repair;

public sealed class BackgroundScrubTests
{
    private const int BytesPerSecond = 10;

    private FakeTimeProvider _time = null!;
    private ReplicaPair _pair = null!;

    [SetUp]
    public async Task WriteBlock()
    {
        _time = new FakeTimeProvider();
        _pair = new ReplicaPair(new StorageOptions { ScrubBytesPerSecond = BytesPerSecond, ScrubInterval = TimeSpan.FromSeconds(1) }, _time);
        await _pair.OpenAsync();
        await _pair.OnBothAsync(harness => harness.WriteAsync((Host("a"), 10, 1), (Host("a"), 20, 2), (Host("b"), 5, 4)));
        await _pair.Local.Engine.CompactAsync(CancellationToken.None);
    }

    [TearDown]
    public async Task Close() => await _pair.DisposeAsync();

    [Test]
    public async Task FlippedBit_IsRestoredFromParity([Values("chunks.dat", "index.dat", "meta.json", "parity.dat")] string name, [Values] bool isKnown)
    {
        string path = $"{_pair.LocalBlock}/{name}";
        byte[] intact = _pair.LocalDisk.ReadAllBytes(path);
        BlockCorruptor.Flip(_pair.LocalDisk, path, intact.Length / 2);
        await (isKnown ? _pair.Local.Engine.Repair.Detector.ScrubAsync(CancellationToken.None) : Task.CompletedTask);

        await AdvanceUntilAsync(() => _pair.LocalDisk.Crash(CrashSurvivors.Everything) is var disk
            && disk.FileExists(path) && disk.ReadAllBytes(path).SequenceEqual(intact) && _pair.Corrupt.Count == 0);

        await _pair.AssertRepairedAsync();
    }

    [Test]
    public async Task CorruptionBeyondParity_IsReportedAtTheGivenRate_AndAPeerRepairsIt()
    {
        DateTimeOffset start = _time.GetUtcNow();
        _pair.LocalDisk.DeleteFile($"{_pair.LocalBlock}/parity.dat");
        BlockCorruptor.FlipChunk(_pair.LocalDisk, _pair.LocalBlock, 0);

        await AdvanceUntilAsync(() => _pair.Corrupt.Count > 0);

        Assert.That((_time.GetUtcNow() - start).TotalSeconds, Is.AtLeast(_pair.Local.Engine.Statistics.BlockBytes / BytesPerSecond));
        await _pair.HealAsync();
        await _pair.AssertRepairedAsync();
    }

    private Task AdvanceUntilAsync(Func<bool> condition) => Eventually.HoldsAsync(
        () =>
        {
            _time.Advance(TimeSpan.FromSeconds(5));
            return Task.FromResult(condition());
        },
        Eventually.MaxWait,
        () => "The scrub has not handled the block.");
}
