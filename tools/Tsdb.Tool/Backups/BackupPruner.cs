using Tsdb.Model.Objects;

namespace Tsdb.Tool.Backups;

/// <summary>Deletes old backups and unreferenced parts.</summary>
/// <param name="store">The backup store.</param>
/// <param name="time">Measures elapsed time only.</param>
internal sealed class BackupPruner(IObjectStore store, TimeProvider time)
{
    // Measured by the store's clock. A younger part may belong to a backup that is running or will resume.
    private static readonly TimeSpan MinPartAge = TimeSpan.FromDays(1);

    /// <summary>Keeps the new backup and the most recent earlier ones. Backups created concurrently are kept too.</summary>
    /// <param name="newBackup">The new backup.</param>
    /// <param name="earlier">The backups that existed when it started, oldest first.</param>
    /// <param name="keepCount">How many to keep, including the new one; at least 1.</param>
    /// <param name="cancellationToken">Cancels pruning; the next backup deletes the rest.</param>
    /// <returns>How many backups were deleted.</returns>
    public async Task<int> PruneAsync(string newBackup, IReadOnlyList<string> earlier, int keepCount, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(keepCount, 1);
        string[] old = [.. earlier.SkipLast(keepCount - 1)];
        foreach (string name in old)
        {
            // The catalog is deleted before its parts, so that there is never a catalog without them.
            await store.DeleteAsync(BackupCatalog.PathOf(name), cancellationToken);
        }

        var markers = new BackupMarkers(store, time);
        if (await markers.TryBeginDeletionAsync(newBackup, await BackupCatalog.ListAsync(store, cancellationToken), cancellationToken) is { } now)
        {
            await DeletePartsAsync(now, cancellationToken);
            await markers.EndDeletionAsync(newBackup, cancellationToken);
        }

        return old.Length;
    }

    private async Task DeletePartsAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        IReadOnlyList<StoredObject> parts = await store.ListAsync(BackupCatalog.PartsDirectory, cancellationToken);
        var needed = new HashSet<string>(StringComparer.Ordinal);
        foreach (string name in await BackupCatalog.ListAsync(store, cancellationToken))
        {
            needed.UnionWith((await BackupCatalog.ReadAsync(store, name, cancellationToken)).Files.SelectMany(file => file.Parts));
        }

        bool hasTimes = now != DateTimeOffset.MinValue;
        foreach (StoredObject part in parts.Where(part => !needed.Contains(part.Name) && (!hasTimes || now - part.Written > MinPartAge)))
        {
            if (time.GetElapsedTime(start) > BackupMarkers.MaxDeletionTime)
            {
                return;
            }

            await store.DeleteAsync(BackupCatalog.PathOfPart(part.Name), cancellationToken);
        }
    }
}
