using MQTTnet;
using MQTTnet.Protocol;

namespace Tsdb.Server.Mqtt;

/// <summary>Finds whether a connection has so many topics that a replay of their retained messages could fill a broker's queue. One writer.</summary>
internal sealed class TopicCount
{
    // Under half of Mosquitto's 1,000, since the last connection may have had as many others.
    private const int MaxTopics = 400;

    private readonly TaskCompletionSource _many = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HashSet<int> _hashes = [];

    public Task WhenMany => _many.Task;

    public bool AreMany => _many.Task.IsCompleted;

    public void Add(MqttApplicationMessage message)
    {
        bool isQueued = message.QualityOfServiceLevel != MqttQualityOfServiceLevel.AtMostOnce;
        if (isQueued && !AreMany && _hashes.Add(message.Topic.GetHashCode(StringComparison.Ordinal)) && _hashes.Count > MaxTopics)
        {
            _many.SetResult();
        }
    }
}
