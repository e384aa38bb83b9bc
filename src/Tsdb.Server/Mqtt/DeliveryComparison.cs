using MQTTnet;
using MQTTnet.Protocol;
using Tsdb.Ingest.Messages;

namespace Tsdb.Server.Mqtt;

/// <summary>Finds a topic that a <see cref="FilterWatch"/> receives, and the session does not. Safe for concurrent use.</summary>
/// <remarks>
/// The session may only be behind, and MQTT does not mark the end of a backlog. So time is divided into rounds, and only those count in which the session
/// is in step: it has delivered about the same messages as the watch has received, apart from the topics that it has never delivered.
/// </remarks>
/// <param name="watched">The filters of the watch.</param>
/// <param name="unproven">Those that the session may lack.</param>
/// <param name="store">Takes the messages of the watch that the session has missed, once <see cref="MissedTopic"/> is known. It must not block.</param>
internal sealed class DeliveryComparison(string[] watched, string[] unproven, Action<MqttApplicationMessageReceivedEventArgs> store)
{
    private const int RoundsToConclude = 2;
    private const int RoundsToConcludeAmidOthers = 15; // of other filters, whose backlog cannot be told from their new messages
    private const int MaxRoundsBehind = 5;
    private const int MaxTopics = 200_000;
    private const int MaxHeldBytes = 8 << 20;
    private const double MaxUnmatchedShare = 0.2; // for the messages at the start and the end of a round

    private readonly Lock _gate = new(); // guards the fields below
    private readonly HashSet<int> _deliveredTopics = []; // as hash codes
    private readonly Dictionary<int, Suspect> _suspects = []; // by topic
    private readonly Dictionary<Fingerprint, int> _received = []; // by the watch in this round, with their number
    private readonly List<(Fingerprint Message, bool IsQueued)> _delivered = []; // by the session in this round
    private bool _hasOthers; // the session has delivered an unwatched topic in this round
    private long _heldBytes;
    private int _round;
    private int _lastRoundBehind = -1;
    private int _roundsBehind; // in a row

    /// <summary>The first topic that the session has missed; null while none is known.</summary>
    public string? MissedTopic { get; private set; }

    /// <summary>True if the session stays behind, so that the watch should leave it the link, or if there are too many topics to remember.</summary>
    public bool IsFutile { get; private set; }

    /// <summary>Notes a message of the session. This must begin before the watch subscribes.</summary>
    public void AddDelivered(MqttApplicationMessage message)
    {
        var print = Fingerprint.Of(message);
        lock (_gate)
        {
            if (!_deliveredTopics.Contains(print.Topic) && !TopicFilters.OverlapsAny(message.Topic, watched))
            {
                _hasOthers = true;
                return;
            }

            _delivered.Add((print, message.QualityOfServiceLevel != MqttQualityOfServiceLevel.AtMostOnce));
            if (_deliveredTopics.Add(print.Topic) && _suspects.Remove(print.Topic, out Suspect? cleared))
            {
                _heldBytes -= cleared.Held.Sum(one => Delivery.SizeOf(one.ApplicationMessage));
            }
        }
    }

    /// <summary>Notes a new message of the watch, and holds it if the session may miss it.</summary>
    public void AddReceived(MqttApplicationMessageReceivedEventArgs received)
    {
        MqttApplicationMessage message = received.ApplicationMessage;
        var print = Fingerprint.Of(message);
        lock (_gate)
        {
            _received[print] = _received.GetValueOrDefault(print) + 1;
            if (_deliveredTopics.Contains(print.Topic) || !TopicFilters.OverlapsAny(message.Topic, unproven))
            {
                return;
            }

            if (MissedTopic is not null)
            {
                store(received);
                return;
            }

            Suspect suspect = _suspects.GetValueOrDefault(print.Topic) ?? (_suspects[print.Topic] = new Suspect(message.Topic, _round, []));
            if (_heldBytes < MaxHeldBytes) // any others are part of the gap that is then counted
            {
                suspect.Held.Add(received);
                _heldBytes += Delivery.SizeOf(message);
            }
        }
    }

    /// <summary>Ends a round. The next must begin with a ping, since a silent link would look like a session in step.</summary>
    /// <param name="wasStoring">False if unacknowledged messages may have kept the broker from sending.</param>
    public void EndRound(bool wasStoring)
    {
        lock (_gate)
        {
            (_lastRoundBehind, _roundsBehind) = wasStoring && IsInStep() ? (_lastRoundBehind, 0) : (_round, _roundsBehind + 1);
            int needed = _hasOthers && _delivered is [] ? RoundsToConcludeAmidOthers : RoundsToConclude;
            if (_suspects.Values.MinBy(one => one.Round) is { } oldest && _round - Math.Max(oldest.Round, _lastRoundBehind) >= needed)
            {
                MissedTopic = oldest.Topic;
                _suspects.Values.SelectMany(one => one.Held).ToList().ForEach(store);
                _suspects.Clear();
            }

            IsFutile = _roundsBehind >= MaxRoundsBehind || _deliveredTopics.Count + _suspects.Count > MaxTopics;
            (_round, _hasOthers) = (_round + 1, false);
            _received.Clear();
            _delivered.Clear();
        }
    }

    // QoS 0 messages can overtake the broker's queue, so the others must be in step by themselves too.
    private bool IsInStep()
    {
        (int unmatched, int unmatchedQueued) = (0, 0);
        foreach ((Fingerprint message, bool isQueued) in _delivered)
        {
            if (_received.GetValueOrDefault(message) > 0)
            {
                _received[message]--;
            }
            else
            {
                (unmatched, unmatchedQueued) = (unmatched + 1, unmatchedQueued + (isQueued ? 1 : 0));
            }
        }

        int undelivered = _received.Where(one => _deliveredTopics.Contains(one.Key.Topic)).Sum(one => one.Value);
        return unmatched + undelivered <= _delivered.Count * MaxUnmatchedShare && unmatchedQueued <= _delivered.Count(one => one.IsQueued) * MaxUnmatchedShare;
    }

    private sealed record Suspect(string Topic, int Round, List<MqttApplicationMessageReceivedEventArgs> Held);

    private readonly record struct Fingerprint(int Topic, int Payload)
    {
        public static Fingerprint Of(MqttApplicationMessage message)
        {
            var payload = new HashCode();
            foreach (ReadOnlyMemory<byte> segment in message.Payload)
            {
                payload.AddBytes(segment.Span);
            }

            return new Fingerprint(message.Topic.GetHashCode(StringComparison.Ordinal), payload.ToHashCode());
        }
    }
}
