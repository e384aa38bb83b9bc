using MQTTnet;

namespace Tsdb.Server.Mqtt;

/// <summary>Finds a filter that the session has and its record lacks, as after a restore. MQTT 5 only. One writer.</summary>
/// <remarks>A broker cannot be asked for its filters, and may send a second copy of each message for one that overlaps a pattern.</remarks>
internal sealed class StrayFilter
{
    private readonly TaskCompletionSource<string> _found = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The filters that are no strays. Set it before the connection opens.</summary>
    public HashSet<string> Known { private get; set; } = [];

    /// <summary>Completes with the first one.</summary>
    public Task<string> Found => _found.Task;

    public void Add(MqttApplicationMessage message)
    {
        foreach (uint shape in message.SubscriptionIdentifiers ?? [])
        {
            if (FilterShape.FilterOf(shape, message.Topic) is { } filter && !Known.Contains(filter))
            {
                _found.TrySetResult(filter);
            }
        }
    }
}
