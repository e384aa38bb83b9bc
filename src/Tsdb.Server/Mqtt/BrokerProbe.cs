using System.Buffers;
using MQTTnet;
using MQTTnet.Protocol;
using Tsdb.Ingest.Messages;

namespace Tsdb.Server.Mqtt;

/// <summary>Identifies Aedes and Mosquitto, whose behavior is known where MQTT leaves it open. Used by one connection, for one question at a time.</summary>
/// <remarks>It uses the session's connection, because a broker that assigns client IDs would give a second one the same session, and clean it.</remarks>
/// <param name="connection">The connection.</param>
/// <param name="taken">The filters of the patterns.</param>
/// <param name="time">The clock.</param>
internal sealed class BrokerProbe(BrokerConnection connection, string[] taken, TimeProvider time)
{
    private const string UnusedLevel = "tsdb-probe";
    private const string MosquittoVersion = "$SYS/broker/version"; // retained

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource<bool> _isMosquitto = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly bool _mayReadVersion = !TopicFilters.OverlapsAny(MosquittoVersion, taken);

    /// <summary>False if the broker may end a connection for a filter that the session does not need.</summary>
    public required bool MayAddFilters { private get; init; }

    /// <summary>True from adding such a filter until the broker has confirmed its removal; null before.</summary>
    public bool? IsUnfinished { get; private set; }

    /// <summary>Subscribes to one filter twice in a packet, for which Aedes alone returns a single result. That needs no permission for <c>$SYS</c>.</summary>
    /// <param name="permitted">A filter of the session.</param>
    /// <param name="cancellationToken">Aborts the probe.</param>
    public async Task<bool> IsAedesAsync(string permitted, CancellationToken cancellationToken)
    {
        if (!MayAddFilters)
        {
            return await connection.MergesRepeatedFilterAsync(permitted, MqttQualityOfServiceLevel.AtLeastOnce, cancellationToken);
        }

        string unused = UnusedTopicNear(permitted);
        return await AskAsync(
            unused, () => connection.MergesRepeatedFilterAsync(unused, MqttQualityOfServiceLevel.AtMostOnce, cancellationToken), cancellationToken);
    }

    /// <summary>Reads the broker's version, and waits a limited time for it.</summary>
    public async Task<bool> IsMosquittoAsync(CancellationToken cancellationToken)
    {
        return MayAddFilters && _mayReadVersion && await AskAsync(MosquittoVersion, ReadVersionAsync, cancellationToken);

        async Task<bool> ReadVersionAsync()
        {
            await connection.ReadRetainedAsync(MosquittoVersion, cancellationToken);
            await Task.WhenAny(_isMosquitto.Task, Task.Delay(MaxWait, time, cancellationToken));
            return _isMosquitto.Task.IsCompleted && await _isMosquitto.Task;
        }
    }

    /// <summary>Returns true if a message is an answer, and so not to be stored. Thread-safe.</summary>
    public bool TryTake(MqttApplicationMessage message)
    {
        if (!_mayReadVersion || message.Topic != MosquittoVersion)
        {
            return false;
        }

        _isMosquitto.TrySetResult(message.Payload.ToArray().StartsWith("mosquitto version "u8));
        return true;
    }

    // An access list that permits a filter with wildcards mostly permits this topic too.
    private static string UnusedTopicNear(string filter)
    {
        string topic = string.Join('/', filter.Split('/').Select(level => level is "+" or "#" ? UnusedLevel : level));
        return topic == filter ? $"{filter}/{UnusedLevel}" : topic;
    }

    private async Task<bool> AskAsync(string filter, Func<Task<bool>> subscribe, CancellationToken cancellationToken)
    {
        IsUnfinished = true;
        bool answer = await subscribe();
        await connection.UnsubscribeAsync([filter], cancellationToken);
        IsUnfinished = false;
        return answer;
    }
}
