using System.Collections.Immutable;
using Tsdb.Model.Placement;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Databases;

/// <summary>The InfluxDB databases of all tenants in this engine, by stored name. Thread-safe.</summary>
internal sealed class DatabaseList : IDatabaseList
{
    /// <summary>The limit per tenant: clients can send any number of names.</summary>
    public const int MaxNames = 1000;

    public const int MaxNameBytes = 16 << 10;

    private readonly StateLog _state;
    private readonly HashSet<string> _addedHere = []; // guarded by the state's lock

    public DatabaseList(StateLog state, bool areLabels, bool unifiesDefault)
    {
        (_state, AreLabels, UnifiesDefault) = (state, areLabels, unifiesDefault);
        state.Observe(StateKind.Database, records =>
        {
            All = records.Aggregate(All, (all, next) => next.Value is null ? all.Remove(NameOf(next)) : all.Add(NameOf(next)));
            _addedHere.IntersectWith(All);
        });
    }

    /// <inheritdoc/>
    public bool AreLabels { get; }

    /// <inheritdoc/>
    public bool UnifiesDefault { get; }

    /// <summary>The names, unordered. Returns the same instance until they change.</summary>
    public ImmutableHashSet<string> All { get; private set; } = [];

    /// <inheritdoc/>
    public ImmutableHashSet<string> Of(TenantId tenant) => _state.Read(StateKind.Database, table => table.Of(tenant).Select(NameOf).ToImmutableHashSet());

    /// <summary>Returns those names of a tenant that this process has read from its disk or from a primary, and not from a client.</summary>
    public string[] InheritedOf(TenantId tenant) => _state.Read(StateKind.Database, table => table.Of(tenant).Select(NameOf).Except(_addedHere).ToArray());

    /// <inheritdoc/>
    public bool Contains(string name) => All.Contains(name);

    /// <summary>Returns the records of the names that are within the limits. The state log enumerates them under its lock.</summary>
    public IEnumerable<StateRecord> Additions(params IEnumerable<string> names)
    {
        foreach (string name in names)
        {
            StateRecord record = DatabaseFile.RecordOf(name);
            if (record.Key.Length <= MaxNameBytes && _state.TableOf(StateKind.Database).CountOf(record.Tenant) < MaxNames)
            {
                _addedHere.UnionWith(Contains(name) ? [] : [name]);
                yield return record;
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> TryAddAsync(string name)
    {
        if (!Contains(name))
        {
            _state.Write(Additions(name));
        }

        await _state.SaveAsync(StateKind.Database, CancellationToken.None).ConfigureAwait(false); // also if a concurrent request has added it
        return Contains(name);
    }

    /// <inheritdoc/>
    public ValueTask RemoveAsync(string name) => _state.CommitAsync([DatabaseFile.RecordOf(name).AsRemoval()], CancellationToken.None);

    private static string NameOf(StateRecord record) => System.Text.Encoding.UTF8.GetString(record.Key);
}
