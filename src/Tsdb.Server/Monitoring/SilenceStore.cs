using Tsdb.AspNetCore.Tenants;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Monitoring.Silences;
using Tsdb.Server.Hosting;
using Tsdb.Storage.State;

namespace Tsdb.Server.Monitoring;

/// <summary>The silences of all tenants. The home primary changes them, and every data node reads them. Safe for concurrent use.</summary>
/// <remarks>Creating it loads Tsdb.Monitoring, so endpoints ask for it only in a request.</remarks>
internal sealed partial class SilenceStore(HomeState state, TimeProvider time, ILogger<SilenceStore> logger) : IDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2); // an alert about the home group must still go out

    private readonly SemaphoreSlim _gate = new(1); // guards the fields below, except reads of _sets
    private Dictionary<StateRecord, Silence?> _decoded = []; // null for a record that this release cannot read
    private volatile Dictionary<TenantId, SilenceSet> _sets = []; // replaced, never modified

    /// <summary>Returns the silences of a tenant as last read.</summary>
    public SilenceSet Of(TenantId tenant) => _sets.GetValueOrDefault(tenant, SilenceSet.Empty);

    /// <summary>Reads the changes that other nodes have made.</summary>
    /// <exception cref="UnavailableException">The database or the home group is unavailable.</exception>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            await ReadAsync(cancellationToken);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Like <see cref="RefreshAsync"/>, but soon gives up and keeps the known silences. Returns why it did; null if it did not.</summary>
    public async Task<string?> TryRefreshAsync()
    {
        using var timeout = new CancellationTokenSource(MaxWait, time);
        try
        {
            await RefreshAsync(timeout.Token);
            return null;
        }
        catch (Exception error)
        {
            return timeout.IsCancellationRequested ? "The home group does not respond." : error.Message;
        }
    }

    /// <summary>Replaces the silences of a tenant, durably, and returns them. Only the home primary may call it.</summary>
    /// <param name="tenant">The tenant.</param>
    /// <param name="change">Returns the new silences, given the present ones and the time.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<Silence[]> ChangeAsync(Tenant tenant, Func<SilenceSet, DateTimeOffset, Silence[]> change, CancellationToken cancellationToken)
    {
        Silence[] after;
        await _gate.WaitAsync(cancellationToken);
        try
        {
            await ReadAsync(cancellationToken);
            SilenceSet before = Of(tenant.Id);
            after = change(before, DateTimeOffset.FromUnixTimeMilliseconds(time.GetUtcNow().ToUnixTimeMilliseconds()));
            StateRecord[] records =
            [
                .. before.Stored.Except(after).Select(silence => SilenceRecords.RemovalOf(tenant.Id, silence)),
                .. after.Except(before.Stored).Select(silence => SilenceRecords.Encode(tenant.Id, silence)),
            ];
            await state.WriteAsync(tenant.Name, StateKind.Silence, records, cancellationToken);
            await ReadAsync(cancellationToken);
        }
        finally
        {
            _gate.Release();
        }

        await state.SaveAsync(StateKind.Silence, cancellationToken); // outside the lock, for which messages wait
        return after;
    }

    /// <inheritdoc/>
    public void Dispose() => _gate.Dispose();

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        StateRecord[] records = await state.ReadAsync(StateKind.Silence, cancellationToken);
        if (records.Length == _decoded.Count && Array.TrueForAll(records, _decoded.ContainsKey))
        {
            return;
        }

        _decoded = records.ToDictionary(record => record, record => _decoded.TryGetValue(record, out Silence? known) ? known : Decode(record));
        _sets = records.GroupBy(record => record.Tenant, record => _decoded[record]).ToDictionary(own => own.Key, own => SetOf(own.Key, own.OfType<Silence>()));
    }

    // An unchanged set keeps its index.
    private SilenceSet SetOf(TenantId tenant, IEnumerable<Silence> silences) =>
        Of(tenant).Stored.SequenceEqual(silences) ? Of(tenant) : new SilenceSet([.. silences]);

    private Silence? Decode(StateRecord record)
    {
        try
        {
            return SilenceRecords.Decode(record);
        }
        catch (FormatException error)
        {
            LogUnreadable(logger, error.Message);
            return null;
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "A stored silence has no effect: {Reason}")]
    private static partial void LogUnreadable(ILogger logger, string reason);
}
