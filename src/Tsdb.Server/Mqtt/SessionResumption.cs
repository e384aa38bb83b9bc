using MQTTnet.Exceptions;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Connects, and reports where the broker's session may differ from the stored one. Single use.</summary>
internal sealed class SessionResumption(MqttOptions options, BrokerConnection connection, MessageQueue queue, MqttReport report)
{
    private static readonly TimeSpan FirstMessageTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns true if the broker has a session.</summary>
    /// <param name="session">The stored session.</param>
    /// <param name="guard">Its guard.</param>
    /// <param name="mayHaveLostState">True if an earlier client ID may have been lost.</param>
    /// <param name="cancellationToken">Aborts the connection.</param>
    public async Task<bool> ConnectAsync(StoredSession session, SessionGuard guard, bool mayHaveLostState, CancellationToken cancellationToken)
    {
        bool isNew = await guard.CreateAsync(cancellationToken);
        (bool wasInterrupted, bool hadFilters) = (session.Value.IsConnecting, session.Value.Filters is not []);
        bool isPresent = await ConnectOrGiveWayAsync(session, guard, cancellationToken) && !isNew;
        bool mayBeEmpty = isPresent && hadFilters && wasInterrupted && !await ReceivesMessageAsync();
        if (!isPresent && (hadFilters || mayHaveLostState))
        {
            report.SessionLost(hadFilters ? "the broker has not kept the session" : "the client ID may have been lost with the file STATE");
        }
        else if (mayBeEmpty)
        {
            report.SessionLost("a connection ended before the broker reported whether it had kept the session, which has delivered nothing since");
        }

        bool mayHaveStrays = hadFilters ? session.IsRestored : options.ClientId is not null;
        if (isPresent && mayHaveStrays && !connection.HasIdentifiers)
        {
            report.Warn("The filters of the session are unknown", "if it last had other patterns, start once with those, so that their filters can be removed");
        }

        bool isKnown = isPresent && hadFilters && !mayBeEmpty;
        bool mayBeRecreated = !isKnown && (!isPresent || wasInterrupted) && !session.IsFirst;
        await session.ChangeAsync(
            now => (isKnown ? now : now.WithoutFindings()) with { IsConnecting = false, HasStaleMarkers = now.HasStaleMarkers || mayBeRecreated },
            cancellationToken);
        return isPresent;
    }

    private async Task<bool> ConnectOrGiveWayAsync(StoredSession session, SessionGuard guard, CancellationToken cancellationToken)
    {
        try
        {
            return await connection.ConnectAsync(session, cancellationToken);
        }
        catch (MqttCommunicationException)
        {
            await guard.GiveWayAsync(connection.IsRefused, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    // A session that an unanswered CONNECT has created has no filters.
    private async Task<bool> ReceivesMessageAsync() =>
        await queue.ReceivesWithinAsync(FirstMessageTimeout) ?? throw new MqttCommunicationException(connection.EndReason ?? "the connection has ended");
}
