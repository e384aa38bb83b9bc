using MQTTnet.Exceptions;

namespace Tsdb.Server.Mqtt;

/// <summary>Tests whether the broker keeps a second session, as <see cref="SessionMarkers"/> need. For one connection.</summary>
/// <remarks>The test may end that connection, so store no repeatable message until a call returns, or an answer is overdue.</remarks>
internal sealed class MarkerTest(MarkerClient client, BrokerConnection connection, StoredSession session, SessionGuard guard, MqttReport report)
{
    private bool _hasRun;

    // A refusal may have been transient. While markers are in use, their refresh repeats the test instead.
    private bool IsDue => session.Value.AllowsMarkers switch
    {
        null => session.UsesMarkers || session.IsAedes != true,
        false => !session.UsesMarkers && session.IsAedes != true && !session.Value.MarkersDisplace && !_hasRun,
        true => false,
    };

    /// <summary>Runs it if the subscriptions depend on it, or can wait. A connection that is the first to need markers starts afresh.</summary>
    public async Task RunBeforeSubscribingAsync(CancellationToken cancellationToken)
    {
        if (session.NeedsMarkers && session.Value is { MarkedFilters: null } or { MarkedFilters: [_, ..], Generation: null })
        {
            await session.ChangeAsync(
                now => now with { MarkedFilters = [], GrantedTo = null, AllowsMarkers = now.AllowsMarkers == true ? true : null, MarkersDisplace = false },
                cancellationToken);
        }

        bool matters = session.Value.AllowsMarkers is null ? session.UsesMarkers || session.HasUnwantedFilters : session.HasFiltersToRemove;
        bool isFirstSubscription = session.Value is { HasStaleMarkers: true, Filters: [] }; // whose delay widens no gap
        await (matters || isFirstSubscription ? RunIfDueAsync(cancellationToken) : Task.CompletedTask);
    }

    /// <summary>Runs it if only the end of stale markers or of the guard depends on it, which must not delay the subscriptions of a lost session.</summary>
    /// <param name="subscribing">Completes when they are made.</param>
    /// <param name="cancellationToken">Aborts the test.</param>
    public async Task RunAfterSubscribingAsync(Task subscribing, CancellationToken cancellationToken)
    {
        bool matters = guard.Exists || session.Value is { HasStaleMarkers: true } or { IsGuarded: true, AllowsMarkers: null };
        if (matters && IsDue)
        {
            await subscribing;
            await RunAsync(cancellationToken);
        }
    }

    /// <summary>Runs it unless the recorded result stands.</summary>
    public Task RunIfDueAsync(CancellationToken cancellationToken) => IsDue ? RunAsync(cancellationToken) : Task.CompletedTask;

    /// <summary>Runs it, and records the result.</summary>
    /// <exception cref="MqttCommunicationException">The connection has ended.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _hasRun = true;
        await connection.PingAsync(cancellationToken); // whose response follows the QoS 0 backlog that a takeover would discard
        string marker = FilterMarkers.NameOf(session.Value.ClientId, 0, $"{Guid.NewGuid()}", 't', 0);
        bool? wasPresent = await client.VisitAsync(marker, cancellationToken);
        bool hasTakenOver = wasPresent ?? false;
        bool hasEnded = wasPresent is false && !await connection.RespondsAsync(cancellationToken);
        bool isIndependent = wasPresent is false && !hasEnded;
        bool isKept = isIndependent && await client.VisitAsync(marker, cancellationToken) is true;
        bool isDeleted = isIndependent && await client.TryDeleteAsync(marker, cancellationToken);
        await (hasTakenOver || hasEnded ? Task.CompletedTask : connection.PingAsync(cancellationToken)); // a broken link says nothing about the broker

        if (hasTakenOver && session.Value.IsGuarded)
        {
            if (guard.MayHaveReplacedSession)
            {
                report.SessionLost("the broker assigns client IDs, so an earlier connection may have replaced a lost session by an empty one");
            }

            await session.ChangeAsync(now => (guard.MayHaveReplacedSession ? now.WithoutFindings() : now) with { IsGuarded = false }, cancellationToken);
        }

        // The link may have cut a new connection, so only its end in a repeated test is final.
        bool isRepeated = session.Value.AllowsMarkers is false;
        bool displaces = hasTakenOver || (hasEnded && isRepeated);
        await session.ChangeAsync(now => now with { AllowsMarkers = isKept && isDeleted, MarkersDisplace = displaces }, cancellationToken);
        if (!await connection.RespondsAsync(cancellationToken))
        {
            throw new MqttCommunicationException("the connection has ended while the server tested whether the broker accepts a second one, for markers");
        }
    }
}
