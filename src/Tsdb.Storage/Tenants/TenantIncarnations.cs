using System.Buffers.Binary;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Storage.Tenants;

/// <summary>Tells the data of a tenant from that of another one with the same name, and so the same id. Thread-safe.</summary>
/// <remarks>
/// A state record says which <see cref="TenantEntry.Incarnation"/> the data belongs to. It differs from the registry if the data has missed a deletion.
/// </remarks>
internal sealed class TenantIncarnations
{
    private readonly StateLog _state; // its lock guards the fields
    private readonly Dictionary<TenantId, TenantEntry> _registered = [];
    private readonly Dictionary<TenantId, long> _differing = []; // the held incarnations that are not the registered ones
    private HashSet<TenantId> _unrecorded = []; // compared since the last Record
    private Dictionary<TenantId, long>? _atStartup;
    private Dictionary<TenantId, long> _assumed = [];
    private long _deletions;
    private volatile HashSet<TenantId> _foreign = []; // replaced whole
    private volatile TenantId[] _deleted = [];

    public TenantIncarnations(StateLog state)
    {
        _state = state;
        state.Observe(StateKind.Incarnation, records => Compare(records.Select(record => record.Tenant)));
    }

    /// <summary>Raised, under the state's lock, when there may be something to <see cref="Record"/> or to purge.</summary>
    public event Action? Changed;

    /// <summary>The tenants whose data here is that of a deleted one. The primary purges it.</summary>
    public IReadOnlyList<TenantId> Deleted => _deleted;

    /// <summary>The tenants that are being deleted.</summary>
    public IReadOnlyList<TenantId> Deleting { get; private set; } = [];

    /// <summary>Sets the registry. The first one must be that which the data directory had at startup.</summary>
    /// <param name="entries">Its entries.</param>
    /// <param name="deletions">The deletions that it has counted; 0 if a repair may have dropped entries, so that an absence proves nothing.</param>
    public void Register(IEnumerable<TenantEntry> entries, long deletions = 0)
    {
        lock (_state.Gate)
        {
            Dictionary<string, TenantEntry> byName = entries.Where(entry => !entry.IsBuiltIn).ToDictionary(entry => entry.Name);
            _atStartup ??= byName.Values.ToDictionary(entry => TenantId.OfName(entry.Name), entry => entry.Incarnation);
            Update([.. _registered.Values.Select(entry => entry.Name).Union(byName.Keys).Select(name => (name, byName.GetValueOrDefault(name)))], deletions);
        }
    }

    /// <summary>Like <see cref="Register"/>, with only the entries that have changed since. That of a removed tenant is null.</summary>
    public void Update(IEnumerable<(string Name, TenantEntry? Entry)> changes, long deletions)
    {
        lock (_state.Gate)
        {
            HashSet<TenantId> changed = [];

            // Removals first, since a new name may have the id of a removed one.
            foreach ((string name, TenantEntry? entry) in changes.Where(one => !new TenantEntry(one.Name).IsBuiltIn).OrderBy(one => one.Entry is not null))
            {
                var id = TenantId.OfName(name);
                changed.Add(id);
                _registered.Remove(id);
                if (entry is not null)
                {
                    _registered.Add(id, entry);
                }
            }

            _deletions = deletions;
            Deleting = [.. Deleting.Union(changed).Where(id => _registered.GetValueOrDefault(id) is { IsBeingDeleted: true })];
            Compare(changed);
        }
    }

    /// <summary>Attributes data without a record, as in a backup of release 0.3.0, to the registry at startup. Only for a sole copy.</summary>
    public void TrustStartupRegistry()
    {
        lock (_state.Gate)
        {
            _assumed = _atStartup ?? [];
            Compare(_assumed.Keys);
        }
    }

    /// <summary>On the primary, whose registry must be current: writes the missing records.</summary>
    /// <param name="adoptsNewer">True if the registry may have been repaired, so that data of a later incarnation is still its tenant's.</param>
    public void Record(bool adoptsNewer)
    {
        lock (_state.Gate)
        {
            if (_unrecorded.Count == 0)
            {
                return;
            }

            List<StateRecord> records = [];
            foreach (TenantId id in _unrecorded)
            {
                long? held = HeldBy(id);
                if (_registered.GetValueOrDefault(id) is { IsBeingDeleted: false } entry && (held is null || (adoptsNewer && held > entry.Incarnation)))
                {
                    held = entry.Incarnation;
                }

                if (held is { } incarnation)
                {
                    records.Add(RecordOf(id, incarnation));
                }
            }

            _state.Write(records);
            (_assumed, _unrecorded) = ([], []);
        }
    }

    /// <summary>Checks that the data under a tenant's id, or that of all tenants, is their own.</summary>
    /// <exception cref="UnavailableException">It is not.</exception>
    public void ThrowIfForeign(TenantId? tenant = null)
    {
        if (tenant is { } id ? _foreign.Contains(id) : _foreign.Count + _deleted.Length > 0)
        {
            throw new UnavailableException("This node still has the data of another tenant with the same name.", TimeSpan.FromSeconds(1)) { IsFailover = true };
        }
    }

    private static StateRecord RecordOf(TenantId tenant, long incarnation)
    {
        byte[] value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(value, incarnation);
        return new StateRecord(StateKind.Incarnation, tenant, [], value) { Shard = null };
    }

    private long? HeldBy(TenantId tenant) =>
        _state.TableOf(StateKind.Incarnation).Find(tenant, []) is { } record ? BinaryPrimitives.ReadInt64LittleEndian(record.Value)
        : _assumed.TryGetValue(tenant, out long assumed) ? assumed
        : null;

    // A registry from before the creation of a tenant has counted no more deletions than its incarnation, so an outdated one deletes nothing.
    private void Compare(IEnumerable<TenantId> changed)
    {
        foreach (TenantId id in changed)
        {
            _unrecorded.Add(id);
            _differing.Remove(id);
            if (HeldBy(id) is { } held && held != _registered.GetValueOrDefault(id)?.Incarnation)
            {
                _differing.Add(id, held);
            }
        }

        _deleted = [.. from held in _differing where held.Value < (_registered.GetValueOrDefault(held.Key)?.Incarnation ?? _deletions) select held.Key];
        _foreign = [.. _differing.Keys.Where(_registered.ContainsKey)];
        Changed?.Invoke();
    }
}
