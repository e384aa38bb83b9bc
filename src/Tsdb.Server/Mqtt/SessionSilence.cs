namespace Tsdb.Server.Mqtt;

/// <summary>Estimates when a backlog or a replay has ended, which MQTT does not mark. Not thread-safe.</summary>
internal sealed class SessionSilence(MessageQueue queue, RetainedReplays replays, MqttReport report, TimeProvider time)
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxTrafficDelay = TimeSpan.FromMinutes(5);

    private (long All, long Flagged) _counts;
    private long _trafficAt;
    private long _startedAt;

    public void Restart() => _startedAt = _trafficAt = time.GetTimestamp();

    /// <summary>Call at short intervals.</summary>
    public bool HasLasted()
    {
        (long All, long Flagged) counts = (queue.Count, replays.FlaggedCount);
        _trafficAt = counts.All != _counts.All ? time.GetTimestamp() : _trafficAt;
        bool isStalled = report.IsWriteFailing || (queue.Bytes > 0 && counts.All == _counts.All); // the broker waits for acknowledgments
        if (counts.Flagged != _counts.Flagged || isStalled)
        {
            Restart();
        }

        _counts = counts;
        return time.GetElapsedTime(_trafficAt) >= Silence || time.GetElapsedTime(_startedAt) >= MaxTrafficDelay;
    }
}
