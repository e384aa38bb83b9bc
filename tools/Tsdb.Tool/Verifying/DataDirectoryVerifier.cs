using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Recovery;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Tool.Inspecting;
using Tsdb.Tool.Tiering;

namespace Tsdb.Tool.Verifying;

/// <summary>Verifies every file that startup would read, even while a server has the directory open. Used once.</summary>
/// <remarks>
/// A server deletes and overwrites files that the MANIFEST no longer references, so a problem is reported only if the file is still referenced afterwards.
/// </remarks>
/// <param name="files">The disk; only read.</param>
/// <param name="directory">The data directory.</param>
/// <param name="report">Receives corruption findings.</param>
/// <param name="stats">Receives progress.</param>
/// <param name="readsSamples">Whether to decode every sample, too.</param>
internal sealed class DataDirectoryVerifier(IFileSystem files, DataDirectory directory, InspectionReport report, VerifyStats stats, bool readsSamples)
{
    private const int MaxErrorsPerBlock = 20;

    // One block is read while another is hashed. More would only take CPU time from a server on the same machine.
    private const int MaxConcurrentBlocks = 2;

    private readonly ConcurrentQueue<BlockMeta> _tiered = [];

    /// <summary>True to download the tiered blocks and compare their Merkle roots; false to verify only their local files.</summary>
    public bool ReadsTier { private get; init; }

    /// <summary>False to omit the note on the tiered blocks that are not downloaded.</summary>
    public bool NamesSkipped { private get; init; } = true;

    /// <summary>Verifies everything, continuing after corruption.</summary>
    /// <exception cref="DataFolderException">It is not a data directory, or one of its volumes is not mounted.</exception>
    public void Verify(CancellationToken cancellationToken)
    {
        new SeparateVolumes(files, directory).RequireMounted();
        ManifestState? state = null;
        string manifest = Path.Combine(directory.Path, ManifestFile.Name);
        report.TryCheck(() => state = !files.FileExists(manifest) && !files.FileExists(directory.RestoreMarker) && ManifestRebuild.HasData(files, directory)
            ? throw new CorruptionException(manifest, 0, StateFileVerifier.Missing)
            : Manifest.Read(files, directory.Path));
        VerifyBlocks(state, cancellationToken);
        VerifyTiered(cancellationToken);
        new WalVerifier(files, directory, report, stats).Verify(state, cancellationToken);
        report.TryCheck(() => new StateFileVerifier(files, directory.Path) { OnRead = CountStateFile }.Verify().ForEach(report.AddCorruption));
    }

    private void CountStateFile(long lengthBytes)
    {
        stats.Read(lengthBytes);
        stats.Finish(FileKind.Other);
    }

    // Verifies the initial blocks, then any that a server has added since.
    private void VerifyBlocks(ManifestState? state, CancellationToken cancellationToken)
    {
        BlockId[] first = [.. state?.Blocks ?? BlocksOnDisk()];
        stats.AddExpected(first.Sum(id => BlockMetaFile.TryRead(files, Path.Combine(PathOf(id), BlockNames.Meta)) is not { } meta ? 0
            : meta.Tier is null ? meta.SizeBytes
            : meta.Index.LengthBytes + (ReadsTier ? meta.SizeBytes : 0)));
        VerifyBlocks(first, cancellationToken);
        VerifyBlocks([.. (Manifest.TryRead(files, directory.Path)?.Blocks ?? []).Except(first)], cancellationToken);
    }

    private void VerifyBlocks(BlockId[] ids, CancellationToken cancellationToken)
    {
        var found = new List<CorruptionException>[ids.Length];
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentBlocks, CancellationToken = cancellationToken };
        try
        {
            Parallel.For(0, ids.Length, options, i => found[i] = VerifyBlock(ids[i]));
        }
        catch (AggregateException failures)
        {
            ExceptionDispatchInfo.Throw(failures.InnerExceptions[0]);
        }

        Array.ForEach(found, Report); // in the order of the blocks
    }

    private List<CorruptionException> VerifyBlock(BlockId id)
    {
        var found = new List<CorruptionException>();
        Block? block = null;
        try
        {
            block = Block.Open(files, PathOf(id));
            new BlockScrubber(block, found.Add, stats.Read).Run();
            if (BlockRepairer.FindParityCorruption(files, PathOf(id)) is { } parity)
            {
                found.Add(parity);
            }

            if (block.IsTiered)
            {
                _tiered.Enqueue(block.Meta);
            }
            else if (readsSamples)
            {
                new BlockVerifier(block, found.Add).Verify();
            }
        }
        catch (CorruptionException corruption)
        {
            found.Add(corruption);
        }
        catch (IOException gone) when (gone is FileNotFoundException or DirectoryNotFoundException)
        {
            found.Add(new CorruptionException(PathOf(id), 0, gone.Message));
        }
        finally
        {
            block?.Release();
        }

        stats.Finish(FileKind.Block);
        return found.Count > 0 && IsListed(id) ? found : [];
    }

    private void VerifyTiered(CancellationToken cancellationToken)
    {
        if (_tiered.IsEmpty || !(ReadsTier || NamesSkipped))
        {
            return;
        }

        if (!ReadsTier)
        {
            report.Note($"The chunks of {_tiered.Count} tiered blocks were skipped; --tier downloads and verifies them:");
            report.Note(string.Join(' ', _tiered.Select(block => block.Id).Order()));
            return;
        }

        using StorageTier tier = DirectoryTier.TryOpen(files, directory) ?? throw DirectoryTier.Unknown(directory);
        var verifier = new TierVerifier(tier);
        foreach (BlockMeta block in _tiered.OrderBy(block => block.Id))
        {
            List<CorruptionException> found = verifier.VerifyAsync(block, stats.Read, cancellationToken).GetAwaiter().GetResult();
            Report(found.Count > 0 && IsListed(block.Id) ? found : []);
        }

        // A snapshot has no holder of its own.
        if (TierFile.TryRead(files, directory)?.Holder is { } holder
            && verifier.VerifyHolderAsync(holder, _tiered.Where(block => IsListed(block.Id)), cancellationToken).GetAwaiter().GetResult() is { } corruption)
        {
            report.AddCorruption(corruption);
        }
    }

    private bool IsListed(BlockId id) => Manifest.TryRead(files, directory.Path)?.Blocks.Contains(id) is not false;

    private void Report(List<CorruptionException> found)
    {
        found.Take(MaxErrorsPerBlock).ToList().ForEach(report.AddCorruption);
        if (found.Count > MaxErrorsPerBlock)
        {
            report.AddCorruption(found[^1].Path, found[MaxErrorsPerBlock].OffsetBytes, $"{found.Count - MaxErrorsPerBlock} more errors from this offset on");
        }
    }

    private IEnumerable<BlockId> BlocksOnDisk()
    {
        foreach (string name in files.DirectoryExists(directory.Blocks) ? files.List(directory.Blocks) : [])
        {
            if (BlockId.TryParse(name, out BlockId id))
            {
                yield return id;
            }
        }
    }

    private string PathOf(BlockId id) => Path.Combine(directory.Blocks, id.ToString());
}
