using System.Buffers;
using MQTTnet;
using MQTTnet.Exceptions;
using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Server.Mqtt;

/// <summary>Removes filters that the session has and its record lacks, as after a restore, once they double a message. Not thread-safe.</summary>
/// <remarks>
/// A broker cannot be asked for its filters, so all that match the topic are unsubscribed. Only the subscription identifiers of MQTT 5 tell a copy from a
/// repeated reading. A copy also shows that the stray's own backlog has arrived, which a broker may discard with it.
/// </remarks>
internal sealed class StrayFilters(MqttOptions options, BrokerConnection connection, MqttReport report, TimeProvider time)
{
    private readonly uint[] _identifiers = Array.ConvertAll(options.Filters, BrokerConnection.IdentifierOf);
    private readonly LogThrottle _attempts = new(time, TimeSpan.FromSeconds(5)); // queued copies keep arriving after a removal
    private MqttApplicationMessage? _previous;

    /// <summary>Looks for copies among the next messages of the connection.</summary>
    /// <param name="stored">The messages.</param>
    /// <param name="recorded">The filters that are no strays.</param>
    /// <param name="cancellationToken">Aborts the removal.</param>
    public async Task RemoveAsync(List<Delivery> stored, string[] recorded, CancellationToken cancellationToken)
    {
        if (!connection.HasIdentifiers || FindDoubledTopic(stored) is not { } topic || !_attempts.IsDue())
        {
            return;
        }

        try
        {
            string[] candidates = [.. TopicFilters.Matching(topic).Except(recorded).Except(options.Filters)];
            bool[] existed = await Task.WhenAll(candidates.Select(filter => connection.UnsubscribeAsync(filter, cancellationToken)));
            if (existed.Contains(true))
            {
                report.Warn("Messages were stored twice", $"the session had a second filter for {topic}, which this server did not know; it was removed");
            }
            else
            {
                report.Warn("Messages may be stored twice", $"two filters have delivered {topic}; if that goes on, set a new {MqttSettings.ClientId.Option}");
            }
        }
        catch (MqttCommunicationException)
        {
            // The queued messages are still to be stored. The next connection tries again.
        }
    }

    private string? FindDoubledTopic(List<Delivery> stored)
    {
        string? topic = null;
        foreach (Delivery delivery in stored)
        {
            if (_previous is not null && AreCopies(_previous, delivery.Message))
            {
                topic = _previous.Topic;
            }

            _previous = delivery.Message;
        }

        return topic;
    }

    private bool AreCopies(MqttApplicationMessage one, MqttApplicationMessage other) =>
        IsForPattern(one) != IsForPattern(other) && one.Topic == other.Topic && one.Payload.ToArray().SequenceEqual(other.Payload.ToArray());

    private bool IsForPattern(MqttApplicationMessage message) => message.SubscriptionIdentifiers is [var first, ..] && _identifiers.Contains(first);
}
