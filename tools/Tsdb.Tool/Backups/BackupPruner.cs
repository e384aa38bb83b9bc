using Tsdb.Model.Errors;
using Tsdb.Model.Objects;

namespace Tsdb.Tool.Backups;

/// <summary>Deletes old backups and unreferenced parts.</summary>
/// <param name="store">The backup store.</param>
/// <param name="time">Measures elapsed time only.</param>
/// <param name="report">Receives a message for each backup that is deleted, and the reasons for keeping others.</param>
internal sealed class BackupPruner(IObjectStore store, TimeProvider time, Action<string> report)
{
    // Measured by the store's clock. A younger part may belong to a backup that is running or will resume.
    private static readonly TimeSpan MinPartAge = TimeSpan.FromDays(1);

    /// <summary>Deletes the backups of a source that are older than its most recent intact ones. Backups created concurrently are kept too.</summary>
    /// <param name="newBackup">The new backup, which is intact.</param>
    /// <param name="source">Its source.</param>
    /// <param name="earlier">The backups that existed when it started, oldest first.</param>
    /// <param name="keepCount">How many intact backups to keep, including the new one; at least 1.</param>
    /// <param name="parts">Checks parts.</param>
    /// <param name="cancellationToken">Cancels pruning; the next backup deletes the rest.</param>
    /// <exception cref="ObjectStoreException">The store fails, or a catalog is unreadable.</exception>
    public async Task PruneAsync(
        string newBackup, string source, IReadOnlyList<ListedBackup> earlier, int keepCount, StoredParts parts, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(keepCount, 1);
        ListedBackup[] own = [.. earlier.Where(backup => backup.Origin?.Source == source)];
        int oldCount = own.Length < keepCount ? 0 : own.Length;
        for (int kept = 1; kept < keepCount && oldCount > 0;)
        {
            ListedBackup backup = own[--oldCount];
            if (!backup.HasCorruption && await IsCompleteAsync(backup.Name, parts, cancellationToken))
            {
                kept++;
            }
            else
            {
                report($"Backup {backup.Name} is not intact, so --keep does not count it.");
            }
        }

        foreach (IGrouping<string?, ListedBackup> others in earlier.Except(own).Where(backup => backup.Error is null).GroupBy(backup => backup.Origin?.Source))
        {
            string whose = others.Last().Origin is { } origin ? $"of source {origin.Source} ({origin.Location})" : "without a source (0.3.0 or earlier)";
            report($"{others.Count()} backups {whose} are kept; tsdb backups --delete deletes them by name.");
        }

        await DeleteAsync([.. own[..oldCount].Select(backup => backup.Name)], newBackup, cancellationToken);
        report($"{oldCount} old backups deleted");
    }

    /// <summary>Deletes backups, and then the parts that no backup needs.</summary>
    /// <param name="backups">Their names.</param>
    /// <param name="marker">A unique name for this deletion.</param>
    /// <param name="cancellationToken">Cancels the deletion.</param>
    /// <exception cref="ObjectStoreException">The store fails, or a remaining catalog is unreadable.</exception>
    public async Task DeleteAsync(IReadOnlyList<string> backups, string marker, CancellationToken cancellationToken)
    {
        foreach (string name in backups)
        {
            // The catalog is deleted before its parts, so that there is never a catalog without them.
            await store.DeleteAsync(BackupCatalog.PathOf(name), cancellationToken);
            report($"Deleted backup {name}.");
        }

        var markers = new BackupMarkers(store, time);
        if (await markers.TryBeginDeletionAsync(marker, await BackupCatalog.ListAsync(store, cancellationToken), cancellationToken) is { } now)
        {
            ListedBackup? unreadable = await DeletePartsAsync(now, cancellationToken);
            await markers.EndDeletionAsync(marker, cancellationToken);
            if (unreadable is not null)
            {
                throw new ObjectStoreException(
                    $"No space was reclaimed, because backup {unreadable.Name} has an unreadable catalog and may need any part. "
                    + $"If it is beyond recovery, remove it with tsdb backups --delete. {unreadable.Error!.Message}");
            }
        }
    }

    private async Task<bool> IsCompleteAsync(string backup, StoredParts parts, CancellationToken cancellationToken)
    {
        try
        {
            return await parts.AreIntactAsync((await BackupCatalog.ReadAsync(store, backup, cancellationToken)).Parts, cancellationToken);
        }
        catch (Exception error) when (error is CorruptionException or ObjectStoreException)
        {
            return false;
        }
    }

    // Returns the backup whose unreadable catalog prevents the deletion, if any.
    private async Task<ListedBackup?> DeletePartsAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        StoredObject[] parts = [.. (await store.ListAsync(BackupCatalog.PartsDirectory, cancellationToken)).Where(part => BackupCatalog.IsPart(part.Name))];
        var needed = new HashSet<string>(StringComparer.Ordinal);
        IReadOnlyList<ListedBackup> backups = await ListedBackup.ReadAllAsync(store, (_, catalog) => needed.UnionWith(catalog.Parts), cancellationToken);
        if (backups.FirstOrDefault(backup => backup.Error is not null) is { } unreadable)
        {
            return unreadable;
        }

        bool hasTimes = now != DateTimeOffset.MinValue;
        foreach (StoredObject part in parts.Where(part => !needed.Contains(part.Name) && (!hasTimes || now - part.Written > MinPartAge)))
        {
            if (time.GetElapsedTime(start) > BackupMarkers.MaxDeletionTime)
            {
                break;
            }

            await store.DeleteAsync(BackupCatalog.PathOfPart(part.Name), cancellationToken);
        }

        return null;
    }
}
