using Tsdb.Ingest.Messages;

namespace Tsdb.Server.Mqtt;

/// <summary>Tells the retained messages that a subscription replays from those of the session's backlog. Safe for one receiver and one subscriber.</summary>
/// <remarks>
/// Some brokers keep the retain flag in a session, so a message counts as a replay only after its filter was subscribed on this connection, and after the end
/// of any backlog of its topic.
/// </remarks>
/// <param name="filters">The filters, which do not overlap.</param>
internal sealed class RetainedReplays(string[] filters)
{
    private volatile string[] _silent = filters;
    private volatile string[] _subscribed = [];
    private long _backlogCount;
    private long _count;

    /// <summary>The filters that may have a backlog, and its end. Set before any subscription.</summary>
    public (string[] Filters, BacklogBarrier? Barrier) Backlog { private get; set; } = ([], null);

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

        _count++;
        bool isReplay = hasRetainFlag && Matches(_subscribed, topic) && !(_count <= Backlog.Barrier?.MessagesBefore && Matches(Backlog.Filters, topic));
        Interlocked.Add(ref _backlogCount, hasRetainFlag && !isReplay ? 1 : 0);
        return isReplay;
    }

    private static bool Matches(string[] filters, string topic) => Array.Exists(filters, filter => TopicFilters.Overlap(filter, topic));
}
