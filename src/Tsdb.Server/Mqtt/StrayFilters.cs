using System.Buffers;
using MQTTnet;
using MQTTnet.Exceptions;
using MQTTnet.Protocol;
using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Server.Mqtt;

/// <summary>Removes filters that the session has and its record lacks, as after a restore, once they double a message. Not thread-safe.</summary>
/// <remarks>
/// A broker cannot be asked for its filters, so all that match the topic are unsubscribed. Only the subscription identifiers of MQTT 5 distinguish a copy from
/// a repeated reading. A copy also shows that the stray's own backlog has arrived, which a broker may discard with it.
/// </remarks>
internal sealed class StrayFilters(MqttOptions options, BrokerConnection connection, MqttReport report, TimeProvider time)
{
    private readonly uint[] _identifiers = Array.ConvertAll(options.Filters, BrokerConnection.IdentifierOf);
    private readonly LogThrottle _failures = new(time, TimeSpan.FromSeconds(5));
    private readonly HashSet<(uint Identifier, MqttQualityOfServiceLevel Level)> _delivering = [];
    private bool _hasFailed; // the last attempt found no filter
    private string[] _removed = [];
    private int _taken; // of those
    private MqttApplicationMessage? _previous;

    /// <summary>Returns the filters that were removed since the last call.</summary>
    public string[] TakeRemoved()
    {
        string[] recent = _removed[_taken..];
        _taken = _removed.Length;
        return recent;
    }

    /// <summary>Returns the next messages of the connection, without the copies for filters that proved to be strays.</summary>
    /// <param name="batch">The messages.</param>
    /// <param name="recorded">The filters that are no strays.</param>
    /// <param name="cancellationToken">Aborts a removal.</param>
    public async ValueTask<List<Delivery>> WithoutCopiesAsync(List<Delivery> batch, string[] recorded, CancellationToken cancellationToken)
    {
        if (!connection.HasIdentifiers)
        {
            return batch;
        }

        List<Delivery> originals = new(batch.Count);
        foreach (Delivery delivery in batch)
        {
            MqttApplicationMessage message = delivery.Message;
            bool isCopy = RepeatsPrevious(message) && await ConfirmAsync(message.Topic, recorded, cancellationToken);

            // Until a pattern's filter has delivered, a stray alone may have, and its last reading may equal this one.
            bool isFirstOfFilter = IsForPattern(message) && _delivering.Add((message.SubscriptionIdentifiers[0], message.QualityOfServiceLevel));
            if (isCopy && !isFirstOfFilter)
            {
                _previous = null; // which has no further copy
                report.SkippedCopy();
                continue;
            }

            originals.Add(delivery);
            _previous = message;
        }

        return originals;
    }

    // Equal readings before and after a change of filters look like copies too, but no stray matches them.
    private async Task<bool> ConfirmAsync(string topic, string[] recorded, CancellationToken cancellationToken)
    {
        if (TopicFilters.OverlapsAny(topic, _removed))
        {
            return true;
        }

        if (_hasFailed && !_failures.IsDue())
        {
            return false;
        }

        string[] removed = await UnsubscribeAsync([.. TopicFilters.Matching(topic).Except(recorded).Except(options.Filters)], cancellationToken);
        (_removed, _hasFailed) = ([.. _removed, .. removed], removed is []);
        if (_hasFailed)
        {
            report.Warn("Messages may be stored twice", $"two filters have delivered {topic}; if that goes on, set a new {MqttSettings.ClientId.Option}");
            return false;
        }

        report.Warn("Removed a filter of other patterns", $"the session had {string.Join(", ", removed)}, which doubled messages");
        return true;
    }

    // Returns those that the session had.
    private async Task<string[]> UnsubscribeAsync(string[] candidates, CancellationToken cancellationToken)
    {
        try
        {
            return await connection.UnsubscribeAsync(candidates, cancellationToken);
        }
        catch (MqttCommunicationException)
        {
            return []; // the queued messages are still to be stored
        }
    }

    // Returns true if another filter has just delivered its equal. A message with QoS 0 can overtake the queue, and a retained one is not stored.
    private bool RepeatsPrevious(MqttApplicationMessage message) =>
        _previous is { } previous
        && IsForPattern(previous) != IsForPattern(message)
        && (previous.Topic, previous.QualityOfServiceLevel, previous.Retain) == (message.Topic, message.QualityOfServiceLevel, message.Retain)
        && previous.Payload.ToArray().SequenceEqual(message.Payload.ToArray());

    private bool IsForPattern(MqttApplicationMessage message) => message.SubscriptionIdentifiers is [var first, ..] && _identifiers.Contains(first);
}
