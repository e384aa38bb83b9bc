using Tsdb.Ingest.Messages;

namespace Tsdb.Server.Mqtt;

/// <summary>Tells the retained messages that a subscription replays from those of the session's backlog. Safe for one receiver and one subscriber.</summary>
/// <remarks>Some brokers keep the retain flag in a session, so a message counts as a replay only after its filter was subscribed on this connection.</remarks>
/// <param name="filters">The filters, which do not overlap.</param>
internal sealed class RetainedReplays(string[] filters)
{
    private volatile string[] _silent = filters;
    private volatile string[] _subscribed = [];
    private long _backlogCount;

    /// <summary>The number of messages that had the retain flag, but were no replay.</summary>
    public long BacklogCount => Volatile.Read(ref _backlogCount);

    /// <summary>The filters that no message has matched on this connection.</summary>
    public string[] Silent => _silent;

    /// <summary>Call before a subscription is sent.</summary>
    public void Expect(string[] subscribed) => _subscribed = [.. _subscribed, .. subscribed];

    /// <summary>Call for each message.</summary>
    public bool IsReplay(string topic, bool hasRetainFlag)
    {
        if (_silent.Length > 0)
        {
            _silent = Array.FindAll(_silent, filter => !TopicFilters.Overlap(filter, topic));
        }

        bool isReplay = hasRetainFlag && Array.Exists(_subscribed, filter => TopicFilters.Overlap(filter, topic));
        Interlocked.Add(ref _backlogCount, hasRetainFlag && !isReplay ? 1 : 0);
        return isReplay;
    }
}
