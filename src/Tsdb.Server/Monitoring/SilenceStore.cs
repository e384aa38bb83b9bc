using System.Collections.Concurrent;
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
    private readonly StateTable _known = new(); // the records from which the sets were made
    private readonly ConcurrentDictionary<TenantId, SilenceSet> _sets = [];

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

    /// <summary>Changes the silences of a tenant, durably, and returns the change. Only the home primary may call it.</summary>
    /// <param name="tenant">The tenant.</param>
    /// <param name="change">Returns the change, given the present silences and the time.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<SilenceChange> ChangeAsync(Tenant tenant, Func<SilenceSet, DateTimeOffset, SilenceChange> change, CancellationToken cancellationToken)
    {
        SilenceChange made;
        await _gate.WaitAsync(cancellationToken);
        try
        {
            await ReadAsync(cancellationToken);
            made = change(Of(tenant.Id), DateTimeOffset.FromUnixTimeMilliseconds(time.GetUtcNow().ToUnixTimeMilliseconds()));
            StateRecord[] records =
            [
                .. made.Removed.Select(id => SilenceRecords.RemovalOf(tenant.Id, id)),
                .. made.Saved.ExceptBy(made.Removed, silence => silence.Id).Select(silence => SilenceRecords.Encode(tenant.Id, silence)),
            ];
            await state.WriteAsync(tenant.Name, StateKind.Silence, records, cancellationToken);
            Apply(records);
        }
        finally
        {
            _gate.Release();
        }

        await state.SaveAsync(StateKind.Silence, cancellationToken); // outside the lock, for which messages wait
        return made;
    }

    /// <inheritdoc/>
    public void Dispose() => _gate.Dispose();

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        if (state.HashOf(StateKind.Silence) != _known.Hash)
        {
            StateRecord[] records = await state.ReadAsync(StateKind.Silence, cancellationToken);
            Apply([.. _known.Records.Except(records, StateRecord.ByKey).Select(record => record.AsRemoval()), .. records]);
        }
    }

    // An unchanged set keeps its index. A record that this release cannot read counts as a removal.
    private void Apply(StateRecord[] records)
    {
        foreach (IGrouping<TenantId, StateRecord> own in records.Where(_known.IsChangedBy).GroupBy(record => record.Tenant))
        {
            Silence[] saved = [.. own.Where(record => record.Value is not null).Select(Decode).OfType<Silence>()];
            string[] removed = [.. own.Select(SilenceRecords.IdOf).Except(saved.Select(silence => silence.Id))];
            if ((_sets[own.Key] = Of(own.Key).After(new SilenceChange(saved, removed))).Count == 0)
            {
                _sets.TryRemove(own.Key, out _);
            }

            foreach (StateRecord record in own)
            {
                _known.Apply(record);
            }
        }
    }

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
