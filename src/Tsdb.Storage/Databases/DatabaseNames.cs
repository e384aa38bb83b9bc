using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Databases;

/// <summary>The InfluxDB databases that a tenant has written to or created, and whether samples carry the database name in the db label. Thread-safe.</summary>
/// <remarks>The engine has no databases; this list serves protocols whose clients expect them.</remarks>
internal sealed class DatabaseNames : IDatabaseNames
{
    internal static readonly string LimitMessage =
        $"a tenant can list at most {DatabaseList.MaxNames} databases, with names of up to {DatabaseList.MaxNameBytes} bytes";

    private readonly IDatabaseList _stored;
    private readonly SeriesNamespace _tenant;

    internal DatabaseNames(IDatabaseList stored, SeriesNamespace tenant) => (_stored, _tenant) = (stored, tenant);

    /// <summary>Whether samples carry their database name in the db label. Fixed when the data directory is created.</summary>
    public bool AreLabels => _stored.AreLabels;

    /// <summary>The names, unordered; at most 1,000.</summary>
    public IReadOnlyCollection<string> All => [.. _stored.Of(_tenant.Tenant).Select(_tenant.AsWritten)];

    /// <summary>The number of names.</summary>
    public int Count => _stored.Of(_tenant.Tenant).Count;

    /// <inheritdoc/>
    bool IDatabaseNames.UnifiesDefault => UnifiesDefault;

    /// <inheritdoc cref="IDatabaseNames.UnifiesDefault"/>
    internal bool UnifiesDefault => _stored.UnifiesDefault;

    /// <summary>Adds and persists a name, unless there are already 1,000. If the disk write fails, the name may be lost on restart.</summary>
    /// <param name="name">The name; not empty.</param>
    public async ValueTask AddAsync(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        try
        {
            await TryAddAsync(name).ConfigureAwait(false);
        }
        catch (UnavailableException)
        {
            // The WAL logs its own failure, and the next write reports it.
        }
    }

    /// <inheritdoc/>
    ValueTask<bool> IDatabaseNames.TryAddAsync(string name) => TryAddAsync(name);

    /// <inheritdoc/>
    bool IDatabaseNames.Contains(string name) => Contains(name);

    /// <summary>Adds a name durably. Returns false if it exceeds the limits.</summary>
    /// <exception cref="UnavailableException">The disk or the replicas failed.</exception>
    internal ValueTask<bool> TryAddAsync(string name) => _tenant.Stored(name) is { Length: > 0 } stored ? _stored.TryAddAsync(stored) : new(false);

    /// <summary>Returns true if a name is listed in the copy that writers use. Never blocks.</summary>
    internal bool Contains(string name) => _tenant.Stored(name) is { Length: > 0 } stored && _stored.Contains(stored);

    /// <summary>Removes a name from the list, but none of the database's data.</summary>
    internal ValueTask RemoveAsync(string name) => _tenant.Stored(name) is { Length: > 0 } stored ? _stored.RemoveAsync(stored) : ValueTask.CompletedTask;
}
