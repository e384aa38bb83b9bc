namespace Tsdb.Model.Schema;

/// <summary>The databases that a tenant has created or written to. Safe for concurrent use.</summary>
internal interface IDatabaseNames
{
    /// <summary>Whether the data directory was created to keep databases as labels.</summary>
    bool AreLabels { get; }

    /// <summary>Whether the data directory was created to store the default database without a label, also if a write names it.</summary>
    bool UnifiesDefault { get; }

    /// <summary>The names, unordered. With shard groups, this blocks for a call to another node.</summary>
    IReadOnlyCollection<string> All { get; }

    /// <summary>Returns true if a name is listed in the copy that writers use. Never blocks.</summary>
    bool Contains(string name);

    /// <summary>Adds a name durably. Returns false if it exceeds the limits.</summary>
    /// <exception cref="Errors.UnavailableException">The disk or the replicas failed.</exception>
    ValueTask<bool> TryAddAsync(string name);

    /// <summary>Like <see cref="TryAddAsync"/>, but leaves a failure for the next write to report.</summary>
    ValueTask AddAsync(string name);
}
