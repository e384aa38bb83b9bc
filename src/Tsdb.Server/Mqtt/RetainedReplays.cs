using MQTTnet;
using MQTTnet.Protocol;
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

    /// <summary>Its filter has been subscribed in a resumed session. It is a replay, unless it is a backlog that is late or was not expected.</summary>
    ProbableReplay,

    /// <summary>It is a probable replay from <see cref="BrokerProduct.Aedes"/>, which is skipped but not acknowledged.</summary>
    Withheld,
}

/// <summary>Tells the retained messages that a subscription replays from those of the session's backlog. Safe for one receiver and one subscriber.</summary>
/// <remarks>
/// Aedes keeps the retain flag in a session, so the flag means a replay only if one is due. Aedes sends its whole backlog before the barrier, unless a relay
/// has delayed the ping. Other brokers may resume an interrupted replay there, and then begin with a message that they mark as a duplicate.
/// </remarks>
/// <param name="filters">The filters, which do not overlap.</param>
/// <param name="trustsFlag">True if the broker sets the flag on replays alone.</param>
internal sealed class RetainedReplays(string[] filters, bool trustsFlag)
{
    private volatile string[] _silent = filters;
    private volatile string[] _subscribed = [];
    private long _flaggedCount;
    private long _count;
    private bool _beganWithDuplicate;

    /// <summary>The session as it was before this connection. Set before connecting.</summary>
    public MqttSession? Earlier { private get; set; }

    /// <summary>True if the broker has kept the session. Set before subscribing.</summary>
    public bool IsResumed { private get; set; }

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

        return message.Retain ? OriginOfRetained(message, precedesBarrier: _count <= barrier?.MessagesBefore) : MessageOrigin.Publication;
    }

    private MessageOrigin OriginOfRetained(MqttApplicationMessage message, bool precedesBarrier)
    {
        bool isSubscribed = TopicFilters.OverlapsAny(message.Topic, _subscribed);
        bool mayBeResumedReplay = TopicFilters.OverlapsAny(message.Topic, Earlier?.Replaying ?? []) && (_beganWithDuplicate || !precedesBarrier);
        bool isUnqueued = message.QualityOfServiceLevel == MqttQualityOfServiceLevel.AtMostOnce; // by Aedes
        if (trustsFlag || (isSubscribed && !IsResumed) || (isUnqueued && (isSubscribed || mayBeResumedReplay)))
        {
            return MessageOrigin.Replay;
        }

        // Only a filter that the session is known to have waits for the barrier before it is subscribed.
        if (isSubscribed && !(precedesBarrier && TopicFilters.OverlapsAny(message.Topic, Earlier?.Filters ?? [])))
        {
            return MessageOrigin.ProbableReplay;
        }

        return mayBeResumedReplay ? MessageOrigin.Undecided : MessageOrigin.Publication;
    }
}
