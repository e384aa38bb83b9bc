using System.Collections.Concurrent;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;

namespace Tsdb.Storage.State;

/// <summary>Everything of all tenants that is not a sample, as keyed records in the WAL. A change is visible at once. Thread-safe.</summary>
/// <remarks>Only the primary decides on a change, including evictions and cleanups. Replicas apply its records, and so hold exactly the same.</remarks>
internal sealed class StateLog
{
    private readonly ConcurrentDictionary<StateKind, Tracked> _kinds = [];
    private IStateWal? _wal;
    private StateOverflow? _overflow;
    private long _position;

    /// <summary>Guards the tables. A caller holds it to decide on a change and write it in one step. Taken before the shards' locks.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The kinds that have or had records.</summary>
    public IEnumerable<StateKind> Kinds => _kinds.Keys.Order();

    /// <inheritdoc cref="IStateWal.Term"/>
    public object? Term => _wal?.Term;

    /// <summary>Ends recovery: further changes are logged.</summary>
    public void Start(IStateWal wal, StateOverflow overflow)
    {
        (_wal, _overflow) = (wal, overflow);
        Change(overflow.Records, StateOrigin.Overflow);
        Reserve();
    }

    /// <summary>Returns a table, to be read while <see cref="Gate"/> is held.</summary>
    public StateTable TableOf(StateKind kind) => Track(kind).Table;

    /// <summary>Reads a table under the lock.</summary>
    public T Read<T>(StateKind kind, Func<StateTable, T> read)
    {
        lock (Gate)
        {
            return read(TableOf(kind));
        }
    }

    public byte[]? Find(StateKind kind, TenantId tenant, byte[] key) => Read(kind, table => table.Find(tenant, key)?.Value);

    public StateRecord[] List(StateKind kind) => Read(kind, table => table.Records.ToArray());

    /// <summary>Returns the records of all kinds.</summary>
    public IEnumerable<StateRecord> List() => Kinds.SelectMany(List);

    /// <summary>Returns the hash of each kind that has records.</summary>
    public Dictionary<StateKind, UInt128> Hashes() =>
        Kinds.Select(kind => (kind, Hash: Read(kind, table => table.Hash))).Where(entry => entry.Hash != 0).ToDictionary();

    /// <summary>Passes the present records of a kind to an observer, and then each change, in order and under <see cref="Gate"/>.</summary>
    public void Observe(StateKind kind, Action<IEnumerable<StateRecord>> observer)
    {
        lock (Gate)
        {
            observer(TableOf(kind).Records);
            Track(kind).Observers += observer;
        }
    }

    /// <summary>Makes a change as the primary. Up to 1 MiB is atomic. It is durable after <see cref="SaveAsync"/>.</summary>
    /// <exception cref="UnavailableException">This node accepts no writes now.</exception>
    public void Write(params IEnumerable<StateRecord> records) => Change(records, StateOrigin.Client);

    /// <summary>Applies the records of another node, or those that recovery has read.</summary>
    /// <exception cref="UnavailableException">The WAL is not writable.</exception>
    public void Apply(params IEnumerable<StateRecord> records) => Change(records, StateOrigin.Primary);

    /// <summary>Writes and saves a change that helps to free space, and so also works on the full disk of a node that awaits no replicas.</summary>
    /// <param name="records">Enumerated under <see cref="Gate"/>, possibly twice.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">This node accepts no writes now, or the disk or the replicas failed.</exception>
    public async ValueTask CommitAsync(IEnumerable<StateRecord> records, CancellationToken cancellationToken)
    {
        try
        {
            Write(records);
            await _wal!.WaitForStateAsync(Volatile.Read(ref _position), onReplicas: true, cancellationToken).ConfigureAwait(false);
        }
        catch (UnavailableException failure) when (_wal!.Term is null && _overflow!.IsDiskFull(failure))
        {
            if (!TryOverflow(records))
            {
                throw;
            }
        }
    }

    /// <summary>Returns the removals of the matching records of all kinds.</summary>
    public StateRecord[] Removals(Func<StateRecord, bool> isRemoved) => [.. List().Where(isRemoved).Select(record => record.AsRemoval())];

    /// <summary>Completes when the present records of a kind are durable, also on the in-sync replicas; at once if they are known to be.</summary>
    /// <exception cref="UnavailableException">The disk or the replicas failed. The changes stay visible.</exception>
    public ValueTask SaveAsync(StateKind kind, CancellationToken cancellationToken)
    {
        Tracked tracked = Track(kind);
        (long position, object? term) = (Volatile.Read(ref tracked.Position), _wal!.Term);
        return tracked.Table.Version == 0 || (tracked.Saved is var saved && saved.Position == position && saved.Term == term)
            ? ValueTask.CompletedTask
            : WaitAsync(tracked, new Saved(position, term), cancellationToken);
    }

    /// <summary>Returns the position in the WAL after the last change of a kind; 0 if there was none since the start.</summary>
    public long EndOf(StateKind kind) => _kinds.TryGetValue(kind, out Tracked? tracked) ? Volatile.Read(ref tracked.Position) : 0;

    /// <summary>Completes when all earlier changes are on this node's disk.</summary>
    public Task SyncAsync(CancellationToken cancellationToken) =>
        _wal?.WaitForStateAsync(Volatile.Read(ref _position), onReplicas: false, cancellationToken) ?? Task.CompletedTask;

    private Tracked Track(StateKind kind) => _kinds.GetOrAdd(kind, _ => new Tracked());

    private async ValueTask WaitAsync(Tracked tracked, Saved wanted, CancellationToken cancellationToken)
    {
        await _wal!.WaitForStateAsync(wanted.Position, onReplicas: true, cancellationToken).ConfigureAwait(false);
        tracked.Saved = wanted;
    }

    private void Change(IEnumerable<StateRecord> records, StateOrigin origin)
    {
        lock (Gate)
        {
            StateRecord[] changes = [.. records.Reverse().Distinct(StateRecord.ByKey).Reverse().Where(record => TableOf(record.Kind).IsChangedBy(record))];
            if (Array.Find(changes, record => record.Key.Length + record.Value?.Length > StateCodec.MaxRecordBytes) is { } large)
            {
                throw new ArgumentException($"A record of the kind {large.Kind} exceeds {StateCodec.MaxRecordBytes} bytes.", nameof(records));
            }

            if (_wal is null)
            {
                Publish(changes);
                return;
            }

            if (changes.Length > 0 && origin != StateOrigin.Overflow)
            {
                EndOverflow();
                Reserve();
            }

            foreach (byte[] batch in StateCodec.Encode(changes))
            {
                Volatile.Write(ref _position, _wal.AppendState(batch, origin));
                Publish(StateCodec.Decode(batch)); // exactly what was logged, since the next batch may fail
            }
        }
    }

    // Before any other change, which the next start would otherwise undo.
    private void EndOverflow()
    {
        if (_overflow!.Exists)
        {
            SyncAsync(CancellationToken.None).GetAwaiter().GetResult();
            _overflow.Delete();
        }
    }

    private void Reserve()
    {
        if (_wal!.Term is null)
        {
            _overflow!.Reserve(_kinds.Sum(kind => (long)kind.Value.Table.Records.Count));
        }
    }

    private bool TryOverflow(IEnumerable<StateRecord> records)
    {
        lock (Gate)
        {
            try
            {
                StateRecord[] changes = [.. records];
                bool isKept = _overflow!.TryAdd(changes);
                Change(isKept ? changes : [], StateOrigin.Overflow);
                return isKept;
            }
            catch (IOException)
            {
                return false; // a copy-on-write file system may need space for an overwrite
            }
        }
    }

    // The observers run last, so that each finds the whole batch in the tables: that of a policy also reads its confirmation.
    private void Publish(IEnumerable<StateRecord> changes)
    {
        ILookup<StateKind, StateRecord> byKind = changes.ToLookup(record => record.Kind);
        foreach (IGrouping<StateKind, StateRecord> alike in byKind)
        {
            Tracked tracked = Track(alike.Key);
            Volatile.Write(ref tracked.Position, _position); // set first, so that a reader of the change waits for its durability
            foreach (StateRecord record in alike)
            {
                tracked.Table.Apply(record);
            }
        }

        foreach (IGrouping<StateKind, StateRecord> alike in byKind)
        {
            Track(alike.Key).Observers?.Invoke(alike);
        }
    }

    private sealed record Saved(long Position, object? Term);

    private sealed class Tracked
    {
        public long Position; // in the WAL, after the last change

        public StateTable Table { get; } = new();

        public Saved Saved { get; set; } = new(0, null);

        public Action<IEnumerable<StateRecord>>? Observers { get; set; }
    }
}
