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
    private Dictionary<TenantId, TenantEntry> _registered = [];
    private Dictionary<TenantId, long>? _atStartup;
    private Dictionary<TenantId, long> _assumed = [];
    private long _deletions;
    private bool _isRecorded;
    private volatile HashSet<TenantId> _foreign = []; // replaced whole
    private volatile TenantId[] _deleted = [];

    public TenantIncarnations(StateLog state)
    {
        _state = state;
        state.Observe(StateKind.Incarnation, _ => Compare());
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
            _registered = entries.Where(entry => !entry.IsBuiltIn).ToDictionary(entry => TenantId.OfName(entry.Name));
            _deletions = deletions;
            Deleting = [.. from entry in _registered where entry.Value.IsBeingDeleted select entry.Key];
            _atStartup ??= _registered.ToDictionary(entry => entry.Key, entry => entry.Value.Incarnation);
            Compare();
        }
    }

    /// <summary>Attributes data without a record, as in a backup of release 0.3.0, to the registry at startup. Only for a sole copy.</summary>
    public void TrustStartupRegistry()
    {
        lock (_state.Gate)
        {
            _assumed = _atStartup ?? [];
            Compare();
        }
    }

    /// <summary>On the primary, whose registry must be current: writes the missing records.</summary>
    /// <param name="adoptsNewer">True if the registry may have been repaired, so that data of a later incarnation is still its tenant's.</param>
    public void Record(bool adoptsNewer)
    {
        lock (_state.Gate)
        {
            if (_isRecorded)
            {
                return;
            }

            Dictionary<TenantId, long> held = ReadHeld();
            foreach ((TenantId id, TenantEntry entry) in _registered.Where(entry => !entry.Value.IsBeingDeleted))
            {
                held[id] = held.TryGetValue(id, out long known) && !(adoptsNewer && known > entry.Incarnation) ? known : entry.Incarnation;
            }

            _state.Write(held.Select(entry => RecordOf(entry.Key, entry.Value)));
            (_assumed, _isRecorded) = ([], true);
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

    private Dictionary<TenantId, long> ReadHeld() => _state.TableOf(StateKind.Incarnation).Records
        .Select(record => KeyValuePair.Create(record.Tenant, BinaryPrimitives.ReadInt64LittleEndian(record.Value)))
        .UnionBy(_assumed, entry => entry.Key).ToDictionary();

    // A registry from before the creation of a tenant has counted no more deletions than its incarnation, so an outdated one deletes nothing.
    private void Compare()
    {
        KeyValuePair<TenantId, long>[] others = [.. ReadHeld().Where(held => held.Value != _registered.GetValueOrDefault(held.Key)?.Incarnation)];
        _deleted = [.. from held in others where held.Value < (_registered.GetValueOrDefault(held.Key)?.Incarnation ?? _deletions) select held.Key];
        _foreign = [.. others.Select(held => held.Key).Where(_registered.ContainsKey)];
        _isRecorded = false;
        Changed?.Invoke();
    }
}
