using System.Buffers;
using MQTTnet;
using MQTTnet.Exceptions;
using Tsdb.Ingest.Messages;

namespace Tsdb.Server.Mqtt;

/// <summary>The brokers whose behavior is known where MQTT leaves it open. Both keep the backlog of a filter that is unsubscribed.</summary>
internal enum BrokerProduct
{
    Unknown,

    Mosquitto,

    /// <summary>It keeps the retain flag in a backlog, and never queues a replay there.</summary>
    Aedes,
}

/// <summary>Identifies the broker by its <c>$SYS</c> topics, at most once for a connection. Safe for concurrent use.</summary>
/// <remarks>It uses the session's connection, because a broker that assigns client IDs would give a second one the same session, and clean it.</remarks>
internal sealed class BrokerProbe
{
    private const string MosquittoVersion = "$SYS/broker/version"; // retained
    private const string AedesSubscriptions = "$SYS/+/new/subscribes"; // has a message for each subscription, including this one

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource<BrokerProduct> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string[] _filters;
    private readonly Lazy<Task> _asking;

    /// <param name="connection">The connection.</param>
    /// <param name="taken">The filters of the patterns, which it must not overlap.</param>
    /// <param name="time">The clock.</param>
    /// <param name="aborted">Ends the probe.</param>
    public BrokerProbe(BrokerConnection connection, string[] taken, TimeProvider time, CancellationToken aborted)
    {
        _filters = Array.FindAll([MosquittoVersion, AedesSubscriptions], own => !TopicFilters.OverlapsAny(own, taken));
        _asking = new Lazy<Task>(() => AskAsync(connection, time, aborted));
    }

    /// <summary>False if the broker may end a connection for such a subscription.</summary>
    public required bool MayAsk { private get; init; }

    /// <summary>True once the broker has answered.</summary>
    public bool IsAnswered => _answer.Task.IsCompleted;

    /// <summary>True from the question until the broker has confirmed its end.</summary>
    public bool IsUnfinished { get; private set; }

    /// <summary>Asks the broker, waits a limited time, and returns what it has answered so far.</summary>
    public async Task<BrokerProduct> IdentifyAsync()
    {
        await (MayAsk && _filters is not [] ? _asking.Value : Task.CompletedTask);
        return IsAnswered ? await _answer.Task : BrokerProduct.Unknown;
    }

    /// <summary>Returns true if a message is an answer, and so not to be stored.</summary>
    public bool TryTake(MqttApplicationMessage message)
    {
        if (!message.Topic.StartsWith('$') || !TopicFilters.OverlapsAny(message.Topic, _filters))
        {
            return false;
        }

        _answer.TrySetResult(message.Topic != MosquittoVersion ? BrokerProduct.Aedes
            : message.Payload.ToArray().StartsWith("mosquitto version "u8) ? BrokerProduct.Mosquitto
            : BrokerProduct.Unknown);
        return true;
    }

    private async Task AskAsync(BrokerConnection connection, TimeProvider time, CancellationToken aborted)
    {
        try
        {
            IsUnfinished = true;
            await connection.ProbeAsync(_filters, aborted);
            await Task.WhenAny(_answer.Task, Task.Delay(MaxWait, time, aborted));
            await connection.UnsubscribeAsync(_filters, aborted);
            IsUnfinished = false;
        }
        catch (Exception error) when (error is MqttCommunicationException or OperationCanceledException && !aborted.IsCancellationRequested)
        {
            // The client reports the end of the connection.
        }
    }
}
