namespace Tsdb.Server.Mqtt;

/// <summary>Records at the broker that a CONNECT may have created the session again, until the markers agree with it. For one connection.</summary>
/// <remarks>
/// The stored session records that too, but a rollback undoes it. The guard is an empty session, like that of a marker. A state of the server that finds
/// one which it has not left distrusts all markers.
/// </remarks>
internal sealed class SessionGuard(MarkerClient client, StoredSession session, MqttReport report)
{
    /// <summary>Completes once the stored session has the result of <see cref="CreateAsync"/>.</summary>
    public Task Checked { get; private set; } = Task.CompletedTask;

    private string Name => FilterMarkers.NameOf(session.Value.ClientId, 0, "", 'c', 0);

    private bool IsNeeded =>
        !session.Value.MarkersDisplace && (session.Value.Generation is not null || (session.UsesMarkers && session.Value.AllowsMarkers == true));

    /// <summary>Creates it if this server has markers. It does not wait for an overdue answer, since the broker's queue fills meanwhile.</summary>
    public Task CreateAsync(CancellationToken cancellationToken) =>
        IsNeeded ? Task.WhenAny(Checked = CheckAsync(cancellationToken), client.Overdue) : Task.CompletedTask;

    /// <summary>Deletes it, unless stale markers remain.</summary>
    /// <param name="throwIfEnded">Fails if the subscriber's connection has ended, as it does on a broker that assigns client IDs.</param>
    /// <param name="cancellationToken">Aborts the deletion.</param>
    public async Task DeleteAsync(Func<CancellationToken, Task> throwIfEnded, CancellationToken cancellationToken)
    {
        await Checked;
        if (session.Value is not { IsGuarded: true, HasStaleMarkers: false, AllowsMarkers: true } || await client.VisitAsync(Name, cancellationToken) is null)
        {
            return;
        }

        await throwIfEnded(cancellationToken);
        if (await client.TryDeleteAsync(Name, cancellationToken))
        {
            await session.ChangeAsync(now => now with { IsGuarded = false }, cancellationToken);
        }
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        bool mayBeOwn = session.Value.IsGuarded;
        Task NoteAsync() => session.ChangeAsync(now => now with { IsGuarded = true }, cancellationToken);
        if (await client.VisitAsync(Name, NoteAsync, cancellationToken) is not true || mayBeOwn)
        {
            return;
        }

        if (await AssignsClientIdsAsync(cancellationToken)) // so it was the subscriber's session
        {
            await session.ChangeAsync(now => now with { IsGuarded = false }, cancellationToken);
            return;
        }

        report.SessionLost("another run of this server has ended while it connected, and may have replaced a lost session by an empty one");
        await session.ChangeAsync(now => now.WithoutFindings() with { HasStaleMarkers = true }, cancellationToken);
    }

    private async Task<bool> AssignsClientIdsAsync(CancellationToken cancellationToken)
    {
        string unused = MarkerTest.NewName(session.Value.ClientId);
        bool? wasPresent = await client.VisitAsync(unused, cancellationToken);
        await (wasPresent is false ? client.TryDeleteAsync(unused, cancellationToken) : Task.CompletedTask);
        return wasPresent is true;
    }
}
