using Tsdb.Model.Errors;
using Tsdb.Model.Objects;

namespace Tsdb.Tool.Backups;

/// <summary>A backup in a store, without its list of files.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Origin">Its origin; null if the catalog is unreadable, or from release 0.3.0 or earlier.</param>
/// <param name="HasCorruption">True if the data directory was corrupt.</param>
/// <param name="Error">Why the catalog is unreadable; null if it was read.</param>
internal sealed record ListedBackup(string Name, BackupOrigin? Origin, bool HasCorruption, Exception? Error)
{
    /// <summary>Reads all catalogs of a store, oldest first.</summary>
    /// <param name="store">The store.</param>
    /// <param name="onCatalog">Called with the name and the catalog of each readable backup. They are not kept, as together they can be large.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="ObjectStoreException">The store cannot be listed.</exception>
    public static async Task<IReadOnlyList<ListedBackup>> ReadAllAsync(
        IObjectStore store, Action<string, BackupCatalog>? onCatalog, CancellationToken cancellationToken)
    {
        var all = new List<ListedBackup>();
        foreach (string name in await BackupCatalog.ListAsync(store, cancellationToken))
        {
            try
            {
                BackupCatalog catalog = await BackupCatalog.ReadAsync(store, name, cancellationToken);
                onCatalog?.Invoke(name, catalog);
                all.Add(new ListedBackup(name, catalog.Origin, catalog.HasCorruption, Error: null));
            }
            catch (Exception error) when (error is TsdbException or ObjectStoreException)
            {
                all.Add(new ListedBackup(name, Origin: null, HasCorruption: false, error));
            }
        }

        if (all.Exists(backup => backup.Error is not null))
        {
            // Another process may have deleted the backup since it was listed.
            IReadOnlyList<string> remaining = await BackupCatalog.ListAsync(store, cancellationToken);
            all.RemoveAll(backup => backup.Error is not null && !remaining.Contains(backup.Name));
        }

        return all;
    }
}
