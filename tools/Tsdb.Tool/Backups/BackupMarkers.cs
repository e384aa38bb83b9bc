using Tsdb.Model.Objects;

namespace Tsdb.Tool.Backups;

/// <summary>
/// Mutual exclusion between a backup that relies on existing parts and a process that deletes unreferenced parts. Each writes a marker before it lists the
/// others, so at least one sees the other.
/// </summary>
/// <remarks>
/// Markers are empty objects. Their age is measured by the store's clock alone, against the marker just written. A directory store is locked instead: its
/// markers have no timestamp, and any found there are leftovers.
/// </remarks>
/// <param name="store">The store.</param>
/// <param name="time">The clock for retry delays and marker renewal.</param>
internal sealed class BackupMarkers(IObjectStore store, TimeProvider time)
{
    /// <summary>The directory of the markers in a store.</summary>
    public const string Directory = "running";

    /// <summary>How long a deletion of parts may take; the next one deletes what is left.</summary>
    public static readonly TimeSpan MaxDeletionTime = TimeSpan.FromMinutes(5);

    private const string DeletionExtension = ".delete";

    private static readonly TimeSpan MaxDeletionMarkerAge = TimeSpan.FromMinutes(15); // exceeds MaxDeletionTime, as the last request may be repeated
    private static readonly TimeSpan MaxBackupMarkerAge = TimeSpan.FromDays(1);
    private static readonly TimeSpan RenewalPeriod = TimeSpan.FromHours(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private string _backup = ""; // the backup in progress
    private long _lastRenewal; // when its marker was written

    /// <summary>Marks a backup as in progress, and waits until no deletion is running.</summary>
    public async Task BeginBackupAsync(string name, CancellationToken cancellationToken)
    {
        while (true)
        {
            (DateTimeOffset now, StoredObject[] others) = await WriteMarkerAsync(name, cancellationToken);
            (_backup, _lastRenewal) = (name, time.GetTimestamp());
            if (!others.Any(other => IsDeletion(other.Name) && IsFresh(other, now, MaxDeletionMarkerAge)))
            {
                return;
            }

            await Task.Delay(RetryDelay, time, cancellationToken);
        }
    }

    /// <summary>Renews the backup's marker if it is 1 h old. Call it repeatedly, from one caller.</summary>
    public async Task RenewBackupAsync(CancellationToken cancellationToken)
    {
        if (time.GetElapsedTime(_lastRenewal) > RenewalPeriod)
        {
            _lastRenewal = time.GetTimestamp();
            await store.WriteAsync(PathOf(_backup), ReadOnlyMemory<byte>.Empty, cancellationToken);
        }
    }

    /// <summary>Removes the backup's marker. Its catalog now protects its parts.</summary>
    public async Task EndBackupAsync(CancellationToken cancellationToken)
    {
        try
        {
            await store.DeleteAsync(PathOf(_backup), cancellationToken);
        }
        catch (ObjectStoreException)
        {
            // The user may be allowed to write but not to delete. A later run with that permission removes the marker.
        }
    }

    /// <summary>Marks a deletion as in progress, unless a backup is running or may resume: both rely on parts that no catalog references.</summary>
    /// <param name="name">The name of the marker.</param>
    /// <param name="backups">The existing backups.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>The store's time, or the minimum time if it has no clock. Null if nothing may be deleted.</returns>
    public async Task<DateTimeOffset?> TryBeginDeletionAsync(string name, IReadOnlyCollection<string> backups, CancellationToken cancellationToken)
    {
        (DateTimeOffset now, StoredObject[] others) = await WriteMarkerAsync(name + DeletionExtension, cancellationToken);
        bool isExclusive = true;
        foreach (StoredObject other in others.Where(other => BackupCatalog.IsGenerated(other.Name)))
        {
            bool isNotRunning = IsDeletion(other.Name) || backups.Contains(other.Name);
            isExclusive &= isNotRunning;
            if (!IsFresh(other, now, isNotRunning ? MaxDeletionMarkerAge : MaxBackupMarkerAge))
            {
                await store.DeleteAsync(PathOf(other.Name), cancellationToken);
            }
        }

        if (isExclusive)
        {
            return now;
        }

        await EndDeletionAsync(name, cancellationToken);
        return null;
    }

    /// <summary>Removes the deletion marker.</summary>
    public Task EndDeletionAsync(string name, CancellationToken cancellationToken) => store.DeleteAsync(PathOf(name + DeletionExtension), cancellationToken);

    private static bool IsDeletion(string name) => name.EndsWith(DeletionExtension, StringComparison.Ordinal);

    private static string PathOf(string name) => $"{Directory}/{name}";

    private static bool IsFresh(StoredObject marker, DateTimeOffset now, TimeSpan maxAge) => now != DateTimeOffset.MinValue && now - marker.Written < maxAge;

    // Writes or renews a marker and returns the other markers.
    private async Task<(DateTimeOffset Now, StoredObject[] Others)> WriteMarkerAsync(string name, CancellationToken cancellationToken)
    {
        await store.WriteAsync(PathOf(name), ReadOnlyMemory<byte>.Empty, cancellationToken);
        IReadOnlyList<StoredObject> markers = await store.ListAsync(Directory, cancellationToken);
        return (markers.Single(marker => marker.Name == name).Written, [.. markers.Where(marker => marker.Name != name)]);
    }
}
