using MQTTnet;
using Tsdb.Ingest.Messages;

namespace Tsdb.Server.Mqtt;

/// <summary>Tells the retained messages that a subscription replays from those of the session's backlog. Safe for one receiver and one subscriber.</summary>
/// <remarks>
/// Aedes keeps the retain flag in a session, so the flag means a replay only if one is due, and only after the barrier. Aedes has sent its whole backlog by
/// then, and other brokers at most one window.
/// </remarks>
/// <param name="filters">The filters, which do not overlap.</param>
internal sealed class RetainedReplays(string[] filters)
{
    private volatile string[] _silent = filters;
    private volatile string[] _subscribed = [];
    private long _backlogCount;
    private long _replayCount;
    private long _count;

    /// <summary>The session as it was before this connection. Set before connecting.</summary>
    public MqttSession? Earlier { private get; set; }

    /// <summary>Returns the number of messages before the <see cref="BacklogBarrier"/>.</summary>
    public Func<long> CountBeforeBarrier { private get; set; } = () => 0;

    /// <summary>The number of messages that were no replay, but had the retain flag or were duplicates.</summary>
    public long BacklogCount => Volatile.Read(ref _backlogCount);

    public long ReplayCount => Volatile.Read(ref _replayCount);

    /// <summary>The filters that no message has matched on this connection.</summary>
    public string[] Silent => _silent;

    /// <summary>Call before a subscription is sent.</summary>
    public void Expect(string[] subscribed) => _subscribed = [.. _subscribed, .. subscribed];

    /// <summary>Call for each message.</summary>
    public bool IsReplay(MqttApplicationMessage message)
    {
        if (_silent.Length > 0)
        {
            _silent = Array.FindAll(_silent, filter => !TopicFilters.Overlap(filter, message.Topic));
        }

        _count++;
        bool isReplay = message.Retain && IsDue(message.Topic) && !MayBeBacklog(message.Topic);
        if (message.Retain || message.Dup)
        {
            Interlocked.Increment(ref isReplay ? ref _replayCount : ref _backlogCount);
        }

        return isReplay;
    }

    private static bool Matches(string[]? filters, string topic) => filters is not null && Array.Exists(filters, one => TopicFilters.Overlap(one, topic));

    private bool IsDue(string topic) => Matches(_subscribed, topic) || Matches(Earlier?.Replaying, topic);

    private bool MayBeBacklog(string topic) => _count <= CountBeforeBarrier() && Matches(Earlier?.Filters, topic);
}
