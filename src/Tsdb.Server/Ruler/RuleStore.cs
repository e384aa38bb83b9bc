using System.Collections.Immutable;
using System.IO.Hashing;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Server.Tenants;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Ruler;

/// <summary>The groups of the ruler API. The home primary changes them, and every data node reads them. Safe for concurrent use.</summary>
internal sealed class RuleStore(IHomeState state, TenantTable tenants) : IDisposable
{
    private static readonly Comparer<StoredGroup> Order = Comparer<StoredGroup>.Create(RuleRecords.Compare);

    private readonly SemaphoreSlim _gate = new(1); // guards the fields below, except reads of _groups
    private Dictionary<StateRecord, StoredGroup> _decoded = [];
    private volatile ImmutableDictionary<string, StoredGroup[]> _groups = [];
    private object? _writtenGeneration; // while it lasts, only this store has changed the records, so a request need not read them
    private bool _hasAllGroups; // false if some belong to a tenant that this node did not know

    /// <summary>The groups by tenant as last read, sorted by namespace and name. An array is replaced when it changes.</summary>
    public ImmutableDictionary<string, StoredGroup[]> Current => _groups;

    /// <summary>Returns a hash of a group's text, which includes its name.</summary>
    public static string VersionOf(StoredGroup group) => $"{XxHash3.HashToUInt64(System.Text.Encoding.UTF8.GetBytes(group.Yaml)):x16}";

    /// <summary>Reads the changes that other nodes have made.</summary>
    public Task RefreshAsync(CancellationToken cancellationToken) => LockedAsync(() => ReadAsync(cancellationToken), cancellationToken);

    /// <summary>Like <see cref="RefreshAsync"/>, but reads nothing if this node has made the last change.</summary>
    public Task EnsureCurrentAsync(CancellationToken cancellationToken) =>
        LockedAsync(() => ReadUnlessWrittenAsync(state.GenerationOf(StateKind.RuleGroup), cancellationToken), cancellationToken);

    /// <summary>Changes the groups of a tenant, durably. Only the home primary may call it.</summary>
    /// <param name="tenant">The tenant.</param>
    /// <param name="change">Gets the present groups. It removes adjacent ones, in order. It may add one whose name is free afterward.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task ChangeAsync(
        Tenant tenant, Func<StoredGroup[], (StoredGroup[] Removed, StoredGroup? Added)> change, CancellationToken cancellationToken) => LockedAsync(
        async () =>
        {
            object generation = state.GenerationOf(StateKind.RuleGroup);
            await ReadUnlessWrittenAsync(generation, cancellationToken);
            StoredGroup[] before = _groups.GetValueOrDefault(tenant.Name, []);
            (StoredGroup[] removed, StoredGroup? added) = change(before);
            List<StoredGroup> after = [.. before];
            if (removed is [var first, ..])
            {
                after.RemoveRange(Array.BinarySearch(before, first, Order), removed.Length);
            }

            List<StateRecord> records = [.. removed.Select(group => RuleRecords.Encode(tenant.Id, group).AsRemoval())];
            if (added is not null)
            {
                after.Insert(~after.BinarySearch(added, Order), added);
                records.Add(RuleRecords.Encode(tenant.Id, added)); // the last record of a key wins
            }

            _writtenGeneration = null;
            await state.WriteAsync(tenant.Name, StateKind.RuleGroup, [.. records], cancellationToken);
            await state.SaveAsync(StateKind.RuleGroup, cancellationToken);
            _groups = after is [] ? _groups.Remove(tenant.Name) : _groups.SetItem(tenant.Name, [.. after]);
            _writtenGeneration = generation;
        },
        cancellationToken);

    /// <inheritdoc/>
    public void Dispose() => _gate.Dispose();

    private Task ReadUnlessWrittenAsync(object generation, CancellationToken cancellationToken) =>
        generation.Equals(_writtenGeneration) && _hasAllGroups ? Task.CompletedTask : ReadAsync(cancellationToken);

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        StateRecord[] records = await state.ReadAsync(StateKind.RuleGroup, cancellationToken);
        _decoded = records.ToDictionary(record => record, record => _decoded.GetValueOrDefault(record) ?? RuleRecords.Decode(record));
        _groups = ImmutableDictionary.CreateRange(
            from entry in _decoded
            where tenants.Find(entry.Value.Tenant)?.Id == entry.Key.Tenant
            group entry.Value by entry.Value.Tenant into own
            let sorted = RuleRecords.Sort(own)
            let known = _groups.GetValueOrDefault(own.Key, [])
            select KeyValuePair.Create(own.Key, known.SequenceEqual(sorted) ? known : sorted));
        _hasAllGroups = _groups.Values.Sum(groups => groups.Length) == records.Length;
    }

    private async Task LockedAsync(Func<Task> work, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            await work();
        }
        finally
        {
            _gate.Release();
        }
    }
}
