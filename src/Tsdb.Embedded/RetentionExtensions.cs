using Tsdb.Model.Errors;
using Tsdb.Storage;

namespace Tsdb.Embedded;

/// <summary>Inspects and ends the grace period of a shortened retention; see <see cref="StorageOptions.RetentionGrace"/>.</summary>
public static class RetentionExtensions
{
    /// <summary>Measures the data of all tenants that is hidden but can still be restored. It scans the indexes of the affected blocks.</summary>
    /// <exception cref="InvalidOperationException">The database is a tenant view.</exception>
    public static RetentionGraceStatus ReadRetentionGrace(this TimeSeriesDatabase database)
    {
        ArgumentNullException.ThrowIfNull(database);
        return database.Root.Storage.Compaction.Grace.Read();
    }

    /// <summary>Ends the grace period for all tenants, so that the hidden data is deleted like any expired data. This cannot be undone.</summary>
    /// <exception cref="InvalidOperationException">The database is a tenant view.</exception>
    /// <exception cref="UnavailableException">A block could not be written, and will be retried; or the file <c>SETTINGS</c> is lost.</exception>
    public static Task ApplyRetentionAsync(this TimeSeriesDatabase database, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(database);
        return database.Root.Storage.Compaction.EndGraceAsync(cancellationToken);
    }
}
