using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Repair;

/// <summary>Reads the local files of all blocks at a limited rate, and repairs corruption from parity before a query meets it.</summary>
/// <remarks>What parity cannot restore is reported like a read's finding, so a cluster member fetches it from a peer.</remarks>
internal sealed class BackgroundScrub(
    PublishedBlocks published, CompactionWorker compaction, CorruptionDetector detector, long bytesPerSecond, TimeSpan interval, TimeProvider time,
    StorageMetrics metrics, ILogger log) : IAsyncDisposable
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly Dictionary<BlockId, (long At, bool IsCorrupt)> _visits = [];
    private Task _loop = Task.CompletedTask;

    private IFileSystem Files => published.Files.Files;

    public void Start() => _loop = Task.Run(() => new BackgroundLoop("scrub", TimeSpan.Zero, time).RunAsync(RunRoundAsync, log, _stop.Token));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        _stop.Dispose();
    }

    private static IEnumerable<BlockMeta> MetasOf(BlockSet set) =>
        set.All.Select(block => block.Meta).Concat(set.Excluded.Select(block => block.Meta).OfType<BlockMeta>());

    private async Task RunRoundAsync()
    {
        await Task.Delay(interval < MaxPause ? interval : MaxPause, time, _stop.Token).ConfigureAwait(false);
        while (Next() is { } meta)
        {
            _visits[meta.Id] = (time.GetTimestamp(), IsCorrupt: true); // first, so that a block that fails does not hold up the others
            bool isIntact = !IsKnownCorrupt(meta) && await MatchesAsync(meta).ConfigureAwait(false);
            bool isRepaired = !isIntact && await compaction.RunExclusivelyAsync((_, stop) => DedicatedThread.RunAsync(() => Repair(meta, stop)), _stop.Token)
                .ConfigureAwait(false);
            _visits[meta.Id] = (time.GetTimestamp(), IsKnownCorrupt(meta));
            metrics.Scrubbed(meta.LocalBytes, isRepaired);
        }
    }

    private bool IsKnownCorrupt(BlockMeta meta) => detector.FindKnown().Any(block => block.Id == meta.Id);

    // What a read has found comes first. The hash differs in each run, so that frequent restarts do not leave out the same blocks.
    private BlockMeta? Next()
    {
        BlockMeta[] live = [.. published.Sets.SelectMany(MetasOf)];
        _visits.Keys.Except(live.Select(meta => meta.Id)).ToList().ForEach(gone => _visits.Remove(gone));
        HashSet<BlockId> found = [.. detector.FindKnown().Select(block => block.Id).Where(id => !_visits.GetValueOrDefault(id).IsCorrupt)];
        return Array.Find(live, meta => found.Contains(meta.Id))
            ?? live.Where(meta => AgeOf(meta) >= interval).MaxBy(meta => (AgeOf(meta), HashCode.Combine(meta.Id)));

        TimeSpan AgeOf(BlockMeta meta) => _visits.TryGetValue(meta.Id, out (long At, bool) visit) ? time.GetElapsedTime(visit.At) : TimeSpan.MaxValue;
    }

    private async Task<bool> MatchesAsync(BlockMeta meta)
    {
        string directory = published.Files.PathOf(meta.Id);
        try
        {
            return await MatchesAsync(Path.Combine(directory, BlockNames.Index), meta.Index).ConfigureAwait(false)
                && (meta.Tier is not null || await MatchesAsync(Path.Combine(directory, BlockNames.Chunks), meta.Chunks).ConfigureAwait(false))
                && published.Files.TryReadMeta(meta.Id) is not null
                && Files.FileExists(Path.Combine(directory, BlockNames.Parity)) && BlockRepairer.FindParityCorruption(Files, directory) is null;
        }
        catch (IOException)
        {
            return false; // it is unreadable, or compaction has removed it
        }
    }

    // Not through the mapping, whose pages would count as this process's memory. The file is closed while waiting, so that a deletion frees its space.
    private async Task<bool> MatchesAsync(string path, FileDigest expected)
    {
        using var merkle = new MerkleTree();
        byte[] piece = new byte[Math.Min(1 << 20, expected.LengthBytes)];
        long lengthBytes = 0;
        while (Read() is > 0 and int read)
        {
            merkle.Append(piece.AsSpan(0, read));
            lengthBytes += read;
            await Task.Delay(TimeSpan.FromSeconds((double)read / bytesPerSecond), time, _stop.Token).ConfigureAwait(false);
        }

        return new FileDigest(lengthBytes, merkle.Finish()) == expected;

        int Read()
        {
            using IReadableFile file = Files.OpenForReading(path);
            return file.Read(lengthBytes, piece);
        }
    }

    // Returns true if the block was corrupt, and is whole again. Compaction is suspended, so no block needs to be held.
    private bool Repair(BlockMeta meta, CancellationToken cancellationToken)
    {
        if (published.Sets.FirstOrDefault(candidate => MetasOf(candidate).Any(live => live.Id == meta.Id)) is not { } set)
        {
            return false;
        }

        var restored = new List<CorruptionException>();
        if (published.Files.TryRepair(meta.Id, restored.Add) && TryOpen(meta.Id) is { } reopened)
        {
            set.Reopen(reopened);
        }

        if (set.All.FirstOrDefault(block => block.Meta.Id == meta.Id) is { } block)
        {
            detector.Scrub(set, block, block.IsTiered ? null : TimeRange.All, cancellationToken);
        }

        if (IsKnownCorrupt(meta))
        {
            return false;
        }

        BlockRepairer.EnsureParity(Files, published.Files.PathOf(meta.Id), meta);
        restored.ForEach(corruption => StorageLog.BlockRepaired(log, corruption.Message));
        return restored.Count > 0;
    }

    private Block? TryOpen(BlockId id)
    {
        try
        {
            return published.Files.Open(id);
        }
        catch (CorruptionException)
        {
            return null; // more is corrupt than the parity covers
        }
    }
}
