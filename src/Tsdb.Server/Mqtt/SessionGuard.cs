namespace Tsdb.Server.Mqtt;

/// <summary>Records at the broker that a CONNECT may have created the session again, until the markers agree with it. For one connection.</summary>
/// <remarks>
/// The stored session records that too, but a rollback undoes it. The guard is an empty session, like that of a marker. It is created in every protocol,
/// since another state of the server may have markers. A process that finds one which it has not left distrusts all markers.
/// </remarks>
internal sealed class SessionGuard(MarkerClient client, StoredSession session, GuardHistory history)
{
    private readonly bool _hadFilters = session.Value.Filters is not [];
    private Task _creating = Task.CompletedTask;
    private bool _wasRecorded = session.Value.IsGuarded; // before the last visit
    private bool? _wasPresent; // null until the broker has answered

    /// <summary>True if the broker is known to have it.</summary>
    public bool Exists => _wasPresent is not null && session.Value.IsGuarded;

    /// <summary>True if a run that this state knows nothing of has left it on the session.</summary>
    public bool IsForeign => _wasPresent is true && !_wasRecorded && _hadFilters;

    /// <summary>True if its connection may have created the subscriber's session again, provided that the broker assigns client IDs.</summary>
    public bool MayHaveReplacedSession => _hadFilters && (_wasPresent is not true || _wasRecorded);

    private string Name => FilterMarkers.NameOf(session.Value.ClientId, 0, "", 'c', 0);

    private bool IsPossible => !session.Value.MarkersDisplace && session.IsAedes != true;

    /// <summary>Creates it before the CONNECT.</summary>
    /// <returns>True if that has created the subscriber's session instead, on a broker that assigns client IDs.</returns>
    public async Task<bool> CreateAsync(CancellationToken cancellationToken)
    {
        (bool isDue, history.IsOmitted) = (IsPossible && !history.IsOmitted, false);
        bool mayAssign = isDue && await EndsInTimeAsync(_creating = VisitAsync(cancellationToken))
            && Exists && (session.Value.AllowsMarkers != true || IsForeign);
        Task<bool> assigns = mayAssign ? AssignsClientIdsAsync(cancellationToken) : Task.FromResult(false);
        if (!await EndsInTimeAsync(assigns) || !await assigns)
        {
            return false;
        }

        await session.ChangeAsync(
            now => now with { IsGuarded = false, AllowsMarkers = false, MarkersDisplace = true, IsConnecting = now.IsConnecting || MayHaveReplacedSession },
            cancellationToken);
        return _wasPresent is false;
    }

    /// <summary>After a failed CONNECT, deletes a needless guard, and omits the next if the broker may allow only one connection or session.</summary>
    /// <param name="isRefused">True if the broker has refused it, and so has created no session.</param>
    /// <param name="cancellationToken">Aborts the deletion.</param>
    public async Task GiveWayAsync(bool isRefused, CancellationToken cancellationToken)
    {
        history.IsOmitted = Exists && session.Value.AllowsMarkers != true;
        await (isRefused && _wasPresent is false ? RemoveAsync(cancellationToken) : Task.CompletedTask);
    }

    /// <summary>Returns whether the markers must be distrusted for it; null if the broker does not answer.</summary>
    /// <param name="throwIfEnded">Fails if the subscriber's connection has ended, as it does on a broker that assigns client IDs.</param>
    /// <param name="cancellationToken">Aborts the question.</param>
    public async Task<bool?> IsUnexplainedAsync(Func<CancellationToken, Task> throwIfEnded, CancellationToken cancellationToken)
    {
        await _creating;
        if (IsPossible && !history.IsExplained && _wasPresent is null)
        {
            await VisitAsync(cancellationToken);
            await throwIfEnded(cancellationToken);
        }

        return !IsPossible || history.IsExplained ? false : _wasPresent;
    }

    /// <summary>Notes whether the stored session accounts for all that it may stand for.</summary>
    public void SetExplained(bool isSo) => history.IsExplained = isSo;

    /// <summary>Deletes it, unless stale markers may remain.</summary>
    /// <inheritdoc cref="IsUnexplainedAsync" path="/param"/>
    public async Task DeleteAsync(Func<CancellationToken, Task> throwIfEnded, CancellationToken cancellationToken)
    {
        await (session.Value.AllowsMarkers == true ? _creating : Task.CompletedTask);
        bool isDue = history.IsExplained && session.Value is { IsGuarded: true, HasStaleMarkers: false, AllowsMarkers: true };
        if (isDue && await client.VisitAsync(Name, cancellationToken) is not null)
        {
            await throwIfEnded(cancellationToken);
            await RemoveAsync(cancellationToken);
        }
    }

    // The broker's queue fills during the wait. But an untested broker may have given the visit the subscriber's session, whose backlog a CONNECT would cut.
    private async Task<bool> EndsInTimeAsync(Task visit) => await Task.WhenAny(visit, session.Value.AllowsMarkers is null ? visit : client.Overdue) == visit;

    private async Task VisitAsync(CancellationToken cancellationToken)
    {
        _wasRecorded = session.Value.IsGuarded;
        Task RecordAsync(bool mayCreate) => session.ChangeAsync(now => now with { IsGuarded = mayCreate || _wasRecorded }, cancellationToken);
        _wasPresent = await client.VisitBlindlyAsync(Name, RecordAsync, cancellationToken);
        history.IsExplained = _wasPresent is false || (history.IsExplained && !IsForeign);
    }

    private async Task RemoveAsync(CancellationToken cancellationToken)
    {
        if (await client.TryDeleteAsync(Name, cancellationToken))
        {
            await session.ChangeAsync(now => now with { IsGuarded = false }, cancellationToken);
        }
    }

    // Such a broker has the session that the guard's connection has left, under any name.
    private async Task<bool> AssignsClientIdsAsync(CancellationToken cancellationToken)
    {
        string unused = FilterMarkers.NameOf(session.Value.ClientId, 0, $"{Guid.NewGuid()}", 'c', 1);
        bool? wasPresent = await client.VisitBlindlyAsync(unused, _ => Task.CompletedTask, cancellationToken);
        await (wasPresent is false ? client.TryDeleteAsync(unused, cancellationToken) : Task.CompletedTask);
        return wasPresent is true;
    }
}
