using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Databases;

/// <summary>
/// The names of the InfluxDB databases that a tenant wrote to or created, and whether the folder's samples bear them as the label db. Safe for concurrent use.
/// </summary>
/// <remarks>The engine itself has no databases: this is for wire formats whose clients expect some.</remarks>
public sealed class DatabaseNames
{
    private readonly DatabaseList _stored;
    private readonly TenantLabels _tenant;

    internal DatabaseNames(DatabaseList stored, TenantLabels tenant) => (_stored, _tenant) = (stored, tenant);

    /// <summary>Whether samples that are written into a database bear its name as the label db; decided when the folder was created.</summary>
    public bool AreLabels => _stored.AreLabels;

    /// <summary>The names, in no particular order; at most a thousand.</summary>
    public IReadOnlyCollection<string> All => [.. _stored.Of(_tenant.Tenant).Select(_tenant.AsWritten)];

    /// <summary>The number of names.</summary>
    public int Count => _stored.Of(_tenant.Tenant).Count;

    /// <summary>Remembers a name, also after a restart, unless there are a thousand already. On a disk that refuses it is remembered until then.</summary>
    /// <param name="name">The name; not empty.</param>
    public ValueTask AddAsync(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return _tenant.Stored(name) is { Length: > 0 } stored ? _stored.AddAsync(stored) : ValueTask.CompletedTask;
    }
}
