using Tsdb.Model.Errors;
using Tsdb.Model.Objects;

namespace Tsdb.Tool.Backups;

/// <summary>Reads and verifies every part that the backups in a store reference, without restoring. Used once, by one caller.</summary>
/// <param name="store">The backup store.</param>
/// <param name="stats">Receives progress.</param>
/// <param name="onCorrupt">Called for each corrupt backup, and for each corrupt part with the first backup that references it.</param>
internal sealed class BackupVerifier(IObjectStore store, TransferStats stats, Action<string, Exception> onCorrupt)
{
    private const int MaxConcurrentParts = 4;

    private readonly StoredParts _parts = new(store);

    /// <summary>Verifies all backups, continuing after corruption.</summary>
    /// <exception cref="ObjectStoreException">The store cannot be listed.</exception>
    public async Task VerifyAsync(CancellationToken cancellationToken)
    {
        var referenced = new Dictionary<string, (string Backup, BackupFile File, int Part)>(StringComparer.Ordinal);
        foreach (ListedBackup backup in await ListedBackup.ReadAllAsync(store, AddParts, cancellationToken))
        {
            if (backup.Error is not null || backup.HasCorruption)
            {
                onCorrupt(backup.Name, backup.Error ?? new InvalidDataException("The data directory was corrupt when this backup was made."));
            }
        }

        await using var window = new WorkWindow<int>(MaxConcurrentParts, length => stats.Add(length, isTransferred: true), cancellationToken);
        foreach ((string backup, BackupFile file, int part) in referenced.Values)
        {
            await window.StartAsync(stop => CheckAsync(backup, file, part, stop));
        }

        await window.CompleteAsync();

        void AddParts(string backup, BackupCatalog catalog)
        {
            foreach (BackupFile file in catalog.Files)
            {
                for (int part = 0; part < file.Parts.Count; part++)
                {
                    if (referenced.TryAdd(file.Parts[part], (backup, file, part)))
                    {
                        stats.AddExpected(file.LengthOfPart(part));
                    }
                }
            }
        }
    }

    private async Task<int> CheckAsync(string backup, BackupFile file, int part, CancellationToken cancellationToken)
    {
        try
        {
            (StoredBytes bytes, _) = await _parts.ReadAsync(file, part, cancellationToken);
            bytes.Dispose();
        }
        catch (Exception error) when (error is CorruptionException or ObjectStoreException)
        {
            onCorrupt(backup, error);
        }

        return file.LengthOfPart(part);
    }
}
