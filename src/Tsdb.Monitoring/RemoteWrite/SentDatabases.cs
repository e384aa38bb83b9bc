using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Storage;
using Tsdb.Storage.Postings;
using Tsdb.Storage.State;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Knows the databases whose tables are sent: those of the setting, and those that were sent before that setting existed. Thread-safe.</summary>
/// <remarks>Up to 0.7.0, every database was sent. The first home primary of a later release records their names, for all nodes and permanently.</remarks>
/// <param name="storage">The local engine.</param>
/// <param name="tenant">The tenant whose series are sent.</param>
/// <param name="sources">The setting, and the rest of the cluster.</param>
internal sealed class SentDatabases(StorageEngine storage, SeriesNamespace tenant, DatabaseSources sources)
{
    /// <summary>The value of the setting that names every database.</summary>
    public const string All = "*";

    private readonly ConcurrentDictionary<string, bool> _reported = [];
    private volatile HashSet<string>? _kept;
    private volatile bool _wasSendingAll;

    /// <summary>True if an earlier release has sent every database, and this node has not seen the record of their names yet.</summary>
    public bool AwaitsRecord
    {
        get => _kept is null && (_wasSendingAll = _wasSendingAll || sources.HasOlderSender());
        set => _wasSendingAll = value;
    }

    /// <summary>The tenant's data in all shard groups.</summary>
    public ITenantData Data => sources.DataOf(storage.Tenant(tenant.Tenant));

    private StateLog State => storage.Stored.State;

    /// <summary>Returns true if the tables of a database are sent. May block.</summary>
    /// <exception cref="UnavailableException">The home group is unavailable.</exception>
    public bool Contains(string database, CancellationToken cancellationToken)
    {
        if (sources.Named.Contains(database) || sources.Named.Contains(All))
        {
            return true;
        }

        LoadAsync(cancellationToken).GetAwaiter().GetResult();

        // While the home primary runs the earlier release, its upgrade has not happened yet.
        bool awaitsRecord = AwaitsRecord;
        return _kept?.Contains(database) ?? awaitsRecord;
    }

    /// <summary>Writes or reads the record if it is awaited.</summary>
    public async Task SettleAsync(CancellationToken cancellationToken)
    {
        try
        {
            await (AwaitsRecord ? LoadAsync(cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
        }
        catch (UnavailableException)
        {
            // The caller repeats this, and the writes report the outage.
        }
    }

    /// <summary>Logs once that a database is left out.</summary>
    public void ReportLeftOut(string database, ILogger logger)
    {
        if (_reported.TryAdd(database, true))
        {
            logger.LeftOut(database.ReplaceLineEndings(" "));
        }
    }

    private async Task LoadAsync(CancellationToken cancellationToken)
    {
        if (_kept is not null)
        {
            return;
        }

        if (AwaitsRecord && TryRecord())
        {
            await State.SaveAsync(StateKind.KeptDatabase, cancellationToken).ConfigureAwait(false);
        }

        StateRecord[] records = await sources.ReadHomeStateAsync(StateKind.KeptDatabase, cancellationToken).ConfigureAwait(false);
        _kept ??= KeptDatabaseRecords.Read(records, tenant.Tenant);
    }

    // Clients may already have created databases since this node became the primary. Those are new, and so are not kept.
    private bool TryRecord()
    {
        lock (State.Gate)
        {
            bool isHomePrimary = sources.IsHomePrimary();
            if (isHomePrimary && KeptDatabaseRecords.Read(State.List(StateKind.KeptDatabase), tenant.Tenant) is null)
            {
                State.Write(KeptDatabaseRecords.Of(tenant.Tenant, storage.Stored.Databases.InheritedOf(tenant.Tenant).Select(tenant.AsWritten)));
            }

            return isHomePrimary;
        }
    }
}
