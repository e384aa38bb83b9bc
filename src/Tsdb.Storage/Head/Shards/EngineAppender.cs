using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Changes;
using Tsdb.Storage.Files;
using Tsdb.Storage.Postings;
using Tsdb.Storage.State;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Head.Shards;

/// <summary>The engine's <see cref="IAppender"/>: routes each series to its shard and splits batches by shard.</summary>
/// <remarks>Accepts the series of all tenants, with their labels in stored form (<see cref="SeriesNamespace"/>).</remarks>
/// <param name="shards">All shards.</param>
/// <param name="epochs">Orders the batches for readers.</param>
/// <param name="catalogEnd">Returns the position after the last change of the schema catalog, in the WAL of the first shard.</param>
/// <param name="oldestAcceptedNs">Returns the oldest accepted timestamp.</param>
/// <param name="require">Called before each series that the first version of a data directory cannot hold.</param>
/// <param name="changes">Records the time range of each batch.</param>
/// <param name="filterSynthetic">Removes the synthetic samples that conflict with others. Called with the shard's lock held.</param>
/// <param name="waits">Waits for the WALs.</param>
internal sealed class EngineAppender(
    Shard[] shards, WriteEpochs epochs, Func<long> catalogEnd, Func<long> oldestAcceptedNs, Action<ManifestVersion> require,
    ChangeJournal changes, Action<Shard, ShardColumns> filterSynthetic, WalWaits waits) : IAppender, IStateWal
{
    private int _writesInFlight;

    /// <summary>True while a write or deletion that passed the check of <see cref="Replicas"/> has not reached the WAL.</summary>
    public bool HasWritesInFlight => Volatile.Read(ref _writesInFlight) > 0;

    /// <summary>True while a full memtable waits to be flushed.</summary>
    public bool IsFlushing => Array.Exists(shards, shard => !shard.Memtables.Frozen.IsEmpty);

    /// <summary>The number of head series of all tenants.</summary>
    public long SeriesCount => shards.Sum(shard => (long)shard.Series.Count);

    /// <summary>The replicas that must acknowledge a write; null if none.</summary>
    public IWriteQuorum? Replicas { get; set; }

    /// <inheritdoc/>
    public object? Term => Replicas;

    /// <summary>Limits the series that clients create; null for no limit. Does not apply to replicated writes.</summary>
    public SeriesAdmission? Admission { get; init; }

    /// <summary>True if all writes, deletions and changes of the state are rejected.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Pauses the appends of this instance, but not those of <see cref="Unreplicated"/>.</summary>
    public AppendGate Gate { get; } = new();

    /// <summary>Waits for the WALs of all shards.</summary>
    public WalWaits Waits => waits;

    /// <summary>An appender for the same shards that does not wait for replicas.</summary>
    public EngineAppender Unreplicated => new(shards, epochs, catalogEnd, oldestAcceptedNs, require, changes, filterSynthetic, waits);

    /// <inheritdoc/>
    public TenantId Tenant => TenantId.Default;

    /// <inheritdoc/>
    public int ShardCount => shards.Length;

    /// <inheritdoc/>
    public long OldestAcceptedTimestampNs => oldestAcceptedNs();

    /// <inheritdoc/>
    public long Forgettings
    {
        get
        {
            long sum = 0;
            foreach (Shard shard in shards)
            {
                sum += shard.EvictionEpoch;
            }

            return sum;
        }
    }

    /// <inheritdoc/>
    /// <remarks>
    /// Slots are never reused, so <see cref="AreKnown"/> is exact after any number of evictions, and no handle has to be discarded unchecked.
    /// </remarks>
    public HandleReview ReviewHandles(long since)
    {
        long now = Forgettings;
        return new HandleReview(now > since ? HandleTrust.Doubtful : HandleTrust.Full, now);
    }

    /// <inheritdoc/>
    public bool AreKnown(ReadOnlySpan<SeriesHandle> handles)
    {
        foreach (SeriesHandle handle in handles)
        {
            if (!shards[handle.Shard].Series.Contains(handle.Series.Value))
            {
                return false;
            }
        }

        return true;
    }

    /// <inheritdoc/>
    public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels)
    {
        ThrowIfReadOnly();
        if (VersionFor(canonicalLabels) is > ManifestVersion.First and var version)
        {
            require(version);
        }

        int shard = ShardOf(canonicalLabels);
        return new SeriesHandle((ushort)shard, shards[shard].Resolve(canonicalLabels));
    }

    /// <summary>Returns true if a series is in the head.</summary>
    public bool Contains(ReadOnlySpan<byte> canonicalLabels) => shards[ShardOf(canonicalLabels)].Series.TryFind(canonicalLabels, out _);

    /// <summary>The number of head series in some namespaces.</summary>
    public long CountSeries(SeriesNamespace[] namespaces)
    {
        long count = 0;
        foreach (Shard shard in shards)
        {
            foreach (SeriesNamespace space in namespaces)
            {
                count += shard.Series.CountOf(space);
            }
        }

        return count;
    }

    /// <summary>The number of head series of some namespaces in some virtual shards. Hashes the labels of each of their series.</summary>
    public long CountSeries(SeriesNamespace[] namespaces, ShardSet virtualShards)
    {
        var matches = new PostingBuffer();
        return shards.Select(shard => shard.Series).Sum(table => namespaces.Sum(space =>
        {
            SeriesSelector.Select(table, space.IsTyped ? space.Stored([ColocatedCopies.None]) : [space.Owner], matches);
            ShardFilter.Apply(table, virtualShards, matches);
            return (long)matches.Count;
        }));
    }

    /// <inheritdoc/>
    public void Append(WriteBatch batch) => TryAppend(batch, locked: [], fill: null);

    /// <summary>Appends a batch that is filled while some shards are locked, so that no other write comes between.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="locked">The shards that it will have samples for, ascending. It also waits for their earlier writes, which it may repeat.</param>
    /// <param name="fill">Fills the batch, or returns false. It must not wait for the disk.</param>
    /// <returns>False if nothing was appended for that reason.</returns>
    public bool TryAppend(WriteBatch batch, Shard[] locked, Func<bool>? fill)
    {
        Replicas?.ThrowIfFull();
        BeginWrite();
        Gate.Enter();
        int held = 0;
        try
        {
            WaitForDisk(batch, locked);
            for (; held < locked.Length; held++)
            {
                locked[held].BeginAppend();
            }

            if (fill?.Invoke() == false)
            {
                return false;
            }

            foreach (Shard shard in locked)
            {
                batch.Shards[shard.Index].LogPosition = shard.LogPosition;
            }

            Apply(batch);
        }
        finally
        {
            while (held > 0)
            {
                locked[--held].EndAppend();
            }

            changes.Record(batch); // also after a failure, since some shards may have applied their part
            Gate.Leave();
            EndWrite();
        }

        batch.ClearSamples();
        return true;
    }

    /// <summary>Appends, as <see cref="Unreplicated"/> does, a batch that depends on the samples in a range, so that it undoes no concurrent write.</summary>
    /// <param name="range">The time range that <paramref name="build"/> reads.</param>
    /// <param name="build">Returns the batch. If that range changes meanwhile, it is called again while other appends wait.</param>
    public void AppendDerived(TimeRange range, Func<WriteBatch> build)
    {
        long mark = changes.Mark();
        WriteBatch batch = build();
        Gate.Pause(() => Unreplicated.Append(changes.Since(mark).Exists(range.Overlaps) ? build() : batch));
    }

    /// <inheritdoc/>
    public ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken)
    {
        if (!Array.Exists(shards, shard => batch.Shards[shard.Index].LogPosition > 0))
        {
            return ValueTask.CompletedTask;
        }

        Task done = WriteTraces.OfWal(() => waits.WaitAsync(batch, durability, cancellationToken), durability);
        return new ValueTask(Replicas is { } replicas ? WaitAsync(done, replicas, cancellationToken) : done);
    }

    /// <inheritdoc/>
    public long AppendState(byte[] batch, StateOrigin origin)
    {
        if (origin != StateOrigin.Client)
        {
            return shards[0].AppendState(batch, needsRoom: origin != StateOrigin.Overflow);
        }

        BeginWrite();
        try
        {
            return shards[0].AppendState(batch, needsRoom: true);
        }
        finally
        {
            EndWrite();
        }
    }

    /// <inheritdoc/>
    public Task WaitForStateAsync(long position, bool onReplicas, CancellationToken cancellationToken)
    {
        Task written = position > 0 ? shards[0].WaitAsync(position, Durability.Always, cancellationToken).AsTask() : Task.CompletedTask;
        return onReplicas && Replicas is { } replicas ? WaitAsync(written, replicas, cancellationToken) : written;
    }

    /// <summary>Admits a write or deletion, which <see cref="EndWrite"/> must follow.</summary>
    /// <exception cref="Model.Errors.UnavailableException">This node accepts no writes now.</exception>
    public void BeginWrite()
    {
        ThrowIfReadOnly();
        Interlocked.Increment(ref _writesInFlight); // before the check, so that a primary that steps down sees every write that passed it
        try
        {
            Replicas?.ThrowIfTooFew();
        }
        catch
        {
            EndWrite();
            throw;
        }
    }

    /// <exception cref="InvalidOperationException">The engine only reads.</exception>
    public void ThrowIfReadOnly()
    {
        if (IsReadOnly)
        {
            throw new InvalidOperationException("The database is read-only: it was opened with ReadOnly, and cannot change its data directory.");
        }
    }

    /// <summary>An admitted write or deletion is in the WAL, or has failed.</summary>
    public void EndWrite() => Interlocked.Decrement(ref _writesInFlight);

    private ManifestVersion VersionFor(ReadOnlySpan<byte> canonicalLabels) =>
        shards.Length > 1 && SeriesPlacement.FollowsRow(canonicalLabels) ? ManifestVersion.Rows
        : SeriesNamespace.KindOf(canonicalLabels) switch
        {
            NamespaceKind.Typed => ManifestVersion.TypedValues,
            NamespaceKind.Tenant => ManifestVersion.Tenants,
            _ => ManifestVersion.First,
        };

    // Before the batch enters its epoch, for which readers wait.
    private void WaitForDisk(WriteBatch batch, Shard[] locked)
    {
        foreach (Shard shard in shards)
        {
            if (batch.Shards[shard.Index].IsEmpty && !locked.Contains(shard))
            {
                continue;
            }

            shard.WaitForRoom();
            if (shard.Index > 0 && catalogEnd() is var end && end > shards[0].SyncedPosition)
            {
                // A row that outlived the registration of a new field would be read without that field.
                shards[0].WaitAsync(end, Durability.Always, CancellationToken.None).AsTask().GetAwaiter().GetResult();
            }
        }
    }

    private void Apply(WriteBatch batch)
    {
        TenantId tenant = batch.IsMoved ? new TenantId(WalFormat.MovedTenant) : Tenant;
        WriteEpochs.Epoch epoch = epochs.Enter();
        try
        {
            foreach (Shard shard in shards)
            {
                if (batch.Shards[shard.Index] is { IsEmpty: false } columns)
                {
                    shard.Append(tenant, epoch.Number, columns, filterSynthetic);
                }
            }
        }
        finally
        {
            epoch.Leave();
        }
    }

    private int ShardOf(ReadOnlySpan<byte> canonicalLabels) => SeriesPlacement.ShardOf(canonicalLabels, shards.Length);

    private static async Task WaitAsync(Task written, IWriteQuorum replicas, CancellationToken cancellationToken)
    {
        await written.ConfigureAwait(false);
        await WriteTraces.OfReplicas(replicas.WaitAsync(cancellationToken)).ConfigureAwait(false);
    }
}
