using MQTTnet;
using Tsdb.Ingest.Messages;

namespace Tsdb.Server.Mqtt;

/// <summary>Why the broker has sent a message.</summary>
internal enum MessageOrigin
{
    /// <summary>It was published while the session had its filter.</summary>
    Publication,

    /// <summary>It was retained, and its filter has been subscribed since.</summary>
    Replay,

    /// <summary>It is the backlog of <see cref="BrokerProduct.Aedes"/>, or the rest of an earlier connection's replay from another broker.</summary>
    Undecided,

    /// <summary>Its filter was in the session and has been subscribed again. It is a replay, unless the barrier has overtaken a backlog.</summary>
    ProbableReplay,
}

/// <summary>Tells the retained messages that a subscription replays from those of the session's backlog. Safe for one receiver and one subscriber.</summary>
/// <remarks>
/// Aedes keeps the retain flag in a session, so the flag means a replay only if one is due. Aedes sends its whole backlog before the barrier, unless a relay
/// has delayed the ping. Other brokers may resume an interrupted replay there, and then begin with a message that they mark as a duplicate.
/// </remarks>
/// <param name="filters">The filters, which do not overlap.</param>
internal sealed class RetainedReplays(string[] filters)
{
    private volatile string[] _silent = filters;
    private volatile string[] _subscribed = [];
    private long _flaggedCount;
    private long _count;
    private bool _beganWithDuplicate;

    /// <summary>The session as it was before this connection. Set before connecting.</summary>
    public MqttSession? Earlier { private get; set; }

    /// <summary>The number of messages that had the retain flag or were duplicates.</summary>
    public long FlaggedCount => Volatile.Read(ref _flaggedCount);

    /// <summary>The filters that no message has matched on this connection.</summary>
    public string[] Silent => _silent;

    /// <summary>Call before a subscription is sent.</summary>
    public void Expect(string[] subscribed) => _subscribed = [.. _subscribed, .. subscribed];

    /// <summary>Call for each message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="barrier">The barrier of the connection; null for none.</param>
    public MessageOrigin OriginOf(MqttApplicationMessage message, BacklogBarrier? barrier)
    {
        if (_silent.Length > 0)
        {
            _silent = Array.FindAll(_silent, filter => !TopicFilters.Overlap(filter, message.Topic));
        }

        _beganWithDuplicate |= ++_count == 1 && message.Dup;
        if (message.Retain || message.Dup)
        {
            Interlocked.Increment(ref _flaggedCount);
        }

        return message.Retain ? OriginOfRetained(message.Topic, precedesBarrier: _count <= barrier?.MessagesBefore) : MessageOrigin.Publication;
    }

    private MessageOrigin OriginOfRetained(string topic, bool precedesBarrier)
    {
        bool wasInterrupted = TopicFilters.OverlapsAny(topic, Earlier?.Replaying ?? []);
        bool isSubscribed = TopicFilters.OverlapsAny(topic, _subscribed);
        if (!TopicFilters.OverlapsAny(topic, Earlier?.Filters ?? []))
        {
            return wasInterrupted || isSubscribed ? MessageOrigin.Replay : MessageOrigin.Publication;
        }

        return isSubscribed && !precedesBarrier ? MessageOrigin.ProbableReplay
            : wasInterrupted && (_beganWithDuplicate || !precedesBarrier) ? MessageOrigin.Undecided
            : MessageOrigin.Publication;
    }
}
