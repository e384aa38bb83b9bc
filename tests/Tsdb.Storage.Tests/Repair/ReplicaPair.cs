using System.Runtime.CompilerServices;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Tests.Blocks;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Storage.Tests.Repair;

/// <summary>Two engines that receive the same writes but store them differently; the local one is repaired from its peer.</summary>
internal sealed class ReplicaPair(StorageOptions? options = null, TimeProvider? time = null) : IAsyncDisposable
{
    public InMemoryFileSystem LocalDisk { get; } = new();

    public InMemoryFileSystem PeerDisk { get; } = new();

    public EngineHarness Local { get; private set; } = null!;

    public EngineHarness Peer { get; private set; } = null!;

    /// <summary>The directory of the local engine's only block.</summary>
    public string LocalBlock => OnlyBlockOf(LocalDisk);

    public IReadOnlyList<CorruptBlock> Corrupt => Local.Engine.Repair.Detector.FindKnown();

    public static string OnlyBlockOf(InMemoryFileSystem disk) => $"/data/blocks/{disk.List("/data/blocks").Single()}";

    public static LabelSet Host(string name) => LabelSet.OfMetric("m", ("host", name));

    public static Task DeleteAsync(EngineHarness harness, string host, TimeRange range) =>
        harness.Engine.DeleteAsync([[new LabelMatcher(MatchType.Equal, "host", host)]], range, CancellationToken.None);

    public async Task OpenAsync()
    {
        Local = await EngineHarness.OpenAsync(LocalDisk, shards: 2, options, time);
        Peer = await EngineHarness.OpenAsync(PeerDisk, shards: 1, options, time);
    }

    public async Task OnBothAsync(Func<EngineHarness, Task> change)
    {
        await change(Local);
        await change(Peer);
    }

    /// <summary>Restarts the local engine with corruption that parity cannot restore, and scrubs it.</summary>
    public async Task CorruptAsync(string block, Action corrupt)
    {
        await Local.DisposeAsync();
        LocalDisk.DeleteFile($"{block}/parity.dat");
        corrupt();
        Local = await EngineHarness.OpenAsync(LocalDisk, shards: 2, options, time);
        await Local.Engine.Repair.Detector.ScrubAsync(CancellationToken.None);
    }

    /// <summary>Corrupts the first chunk of a row, or the index so that the block cannot be opened.</summary>
    public Task CorruptAsync(string block, bool wholeBlock, uint row = 0) => CorruptAsync(
        block, wholeBlock ? () => BlockCorruptor.Flip(LocalDisk, $"{block}/index.dat", 100) : () => BlockCorruptor.FlipChunk(LocalDisk, block, row));

    public Task<DataSlice?> HealAsync(BlockHealer.Fetcher? fetch = null) =>
        Local.Engine.Repair.Healer.HealAsync(Corrupt.Single().Id, fetch ?? FetchAsync, CancellationToken.None);

    public async IAsyncEnumerable<BlockFilePart> FetchAsync(DataSlice slice, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using StagedBlock extract = await Peer.Engine.Repair.Extractor.ExtractAsync(slice, cancellationToken);
        foreach (BlockFilePart part in extract.ReadParts())
        {
            yield return part;
        }
    }

    /// <summary>Asserts equal content without corruption or temporary files, also after a restart and after compaction.</summary>
    public async Task AssertRepairedAsync()
    {
        Assert.That(LocalDisk.List("/data/blocks").Concat(PeerDisk.List("/data/blocks")), Has.None.StartsWith("tmp-"));
        AssertEqual();
        await Local.DisposeAsync();
        Local = await EngineHarness.OpenAsync(LocalDisk, shards: 2, options, time);
        AssertEqual();
        await Local.Engine.CompactAsync(CancellationToken.None);
        AssertEqual();
        Assert.That(LocalDisk.DirectoryExists("/data/quarantine"), Is.False);
    }

    public async ValueTask DisposeAsync()
    {
        await Local.DisposeAsync();
        await Peer.DisposeAsync();
    }

    private void AssertEqual()
    {
        Assert.That(Local.ReadAll(), Is.EqualTo(Peer.ReadAll()));
        Assert.That(Local.ReadHistograms(), Is.EqualTo(Peer.ReadHistograms()));
        Assert.That(Corrupt, Is.Empty);
    }
}
