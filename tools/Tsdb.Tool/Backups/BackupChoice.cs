using Tsdb.Model.Objects;

namespace Tsdb.Tool.Backups;

/// <summary>Chooses the backup to restore when none is named.</summary>
internal static class BackupChoice
{
    /// <summary>Returns the name of the newest backup of a source.</summary>
    /// <param name="store">The backup store.</param>
    /// <param name="source">The source; null for the only one.</param>
    /// <param name="warn">Receives a message if older backups may be of another source.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="ObjectStoreException">There is no such backup, it is marked as corrupt, or the choice is ambiguous.</exception>
    public static async Task<string> NewestAsync(IObjectStore store, string? source, Action<string> warn, CancellationToken cancellationToken)
    {
        IReadOnlyList<ListedBackup> all = await ListedBackup.ReadAllAsync(store, onCatalog: null, cancellationToken);
        ListedBackup[] readable = [.. all.Where(backup => backup.Error is null)];

        // Backups without a source that precede all others are what an upgrade leaves. A later one is from a machine that still runs the older release.
        ListedBackup[] current = [.. readable.Skip(Array.FindIndex(readable, backup => backup.Origin is not null))];
        ListedBackup[] newest =
        [
            .. from backup in current
               where source is null || backup.Origin?.Source == source
               group backup by backup.Origin?.Source into ofSource
               select ofSource.Last(),
        ];

        // A source that another one continues from its last backup is the earlier part of the same history.
        ListedBackup[] continued = [.. newest.Where(backup => newest.Any(other => other.Origin?.Predecessor == backup.Name))];
        newest = newest.Length - continued.Length == 1 ? [.. newest.Except(continued)] : newest;
        if (newest.Length > 1)
        {
            throw new ObjectStoreException(
                $"{store.Address} has backups of several sources: choose one with --source or --backup. The newest of each:"
                + string.Concat(newest.Select(backup => $"\n  {Describe(backup)}")));
        }

        string? name = newest is [var last] ? RequireIntact(current, last) : null;
        if (all.LastOrDefault(backup => backup.Error is not null && string.CompareOrdinal(backup.Name, name) > 0) is { } unreadable)
        {
            throw new ObjectStoreException(
                $"Backup {unreadable.Name} may be the newest, but its catalog is unreadable: choose another with --backup. {unreadable.Error!.Message}");
        }

        foreach (ListedBackup backup in continued)
        {
            warn($"A restored or copied directory continued source {backup.Origin?.Source}. For the state before that, use --backup {backup.Name}.");
        }

        if (source is null && all.Count > current.Length)
        {
            warn($"{all.Count - current.Length} older backups have no known source. If one of those is the data that you need, name it with --backup.");
        }

        return name ?? throw new ObjectStoreException($"No backups found at {store.Address}{(source is null ? "" : $" for source {source}")}.");
    }

    // An older backup lacks the latest writes, so only the user can choose it.
    private static string RequireIntact(ListedBackup[] all, ListedBackup newest)
    {
        if (!newest.HasCorruption)
        {
            return newest.Name;
        }

        ListedBackup? intact = all.LastOrDefault(backup => backup.Origin?.Source == newest.Origin?.Source && !backup.HasCorruption);
        string alternative = intact is null
            ? "Its source has no intact backup."
            : $"For the last intact backup, which lacks the later writes, use --backup {intact.Name}.";
        throw new ObjectStoreException($"The newest backup is marked as corrupt. To restore it all the same, use --backup {newest.Name}. {alternative}");
    }

    private static string Describe(ListedBackup backup)
    {
        string source = backup.Origin is { } origin ? $"source {origin.Source}, {origin.Location}" : "no recorded source";
        return $"{backup.Name}  {source}{(backup.HasCorruption ? " (corrupt)" : "")}";
    }
}
