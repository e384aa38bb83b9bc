using System.Runtime.CompilerServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Checks that a data directory can read its tiered chunks, bypassing the cache. Only <see cref="Suspect"/> is thread-safe.</summary>
/// <param name="tier">The storage tier.</param>
/// <param name="samples">The directory's blocks.</param>
internal sealed class TierProbe(StorageTier tier, BlockSet samples)
{
    private const int MaxRequests = 8;

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    private volatile StrongBox<(TieredFile File, int Part)>? _failed;
    private bool _isSuspect;
    private int _steps;

    private TieredFile[] Files =>
        [.. samples.All.Where(block => block.IsTiered).Select(block => TieredFile.ChunksOf(block.Meta)).Where(file => file.PartCount > 0).Distinct()];

    /// <summary>Makes the next step check all blocks.</summary>
    public void Suspect() => Volatile.Write(ref _isSuspect, true);

    /// <summary>Reads from one object: the one that failed last, or else the next. A single server, which is not a replica, skips the latter.</summary>
    /// <inheritdoc cref="CheckAllAsync" path="/exception"/>
    public async Task StepAsync(CancellationToken cancellationToken)
    {
        if (_failed?.Value is var (failed, part) && Files.Contains(failed))
        {
            await ReadAsync(failed, part, cancellationToken).ConfigureAwait(false);
        }

        if (Interlocked.Exchange(ref _isSuspect, false) || _failed is not null)
        {
            await CheckAllAsync(cancellationToken).ConfigureAwait(false);
        }
        else if (tier.Options.Role is not null && Files is [_, ..] files)
        {
            (int round, int next) = Math.DivRem(_steps++, files.Length);
            await ReadAsync(files[next], round % files[next].PartCount, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Checks that each block has all its parts, and reads from one of them.</summary>
    /// <exception cref="UnavailableException">An object is missing or unreadable.</exception>
    public async Task CheckAllAsync(CancellationToken cancellationToken)
    {
        _failed = null;
        try
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = MaxRequests, CancellationToken = cancellationToken };
            await Parallel.ForEachAsync(Files, options, async (file, _) =>
            {
                // Not the loop's token: a request that it cancels could hide the failure that caused that.
                IReadOnlyList<StoredObject> listed = await tier.Store.ListAsync(ObjectNames.DirectoryOf(file.Block), cancellationToken).ConfigureAwait(false);
                await ReadAsync(file, file.MissingParts(listed).FirstOrDefault(file.PartCount - 1), cancellationToken).ConfigureAwait(false);
            }).ConfigureAwait(false);
        }
        catch
        {
            Suspect();
            throw;
        }
    }

    // The last byte, which a truncated object lacks. A block that has left the directory meanwhile may be deleted.
    private async Task ReadAsync(TieredFile file, int part, CancellationToken cancellationToken)
    {
        try
        {
            if (!await tier.Store.TryReadAsync(file.NameOf(part), file.LengthOf(part) - 1, 1, (_, _) => { }, ReadTimeout, cancellationToken)
                .ConfigureAwait(false) && Files.Contains(file))
            {
                throw tier.Store.Unavailable($"Its object {file.NameOf(part)} is missing or truncated. Put it back, or run tsdb repair.");
            }
        }
        catch (UnavailableException)
        {
            _failed = new((file, part));
            throw;
        }
    }
}
