namespace Tsdb.Server.Mqtt;

/// <summary>Decides the messages of one connection that may be a backlog or a replay, as far as that is possible. Not thread-safe.</summary>
/// <remarks>
/// A subscription replays one message of a topic, and a topic with a flagged backlog always has one. So a second probable replay shows that the first, which
/// was skipped, may have been backlog.
/// </remarks>
/// <param name="probe">Identifies the broker.</param>
internal sealed class OriginResolver(BrokerProbe probe)
{
    private readonly Dictionary<string, Delivery?> _skipped = []; // by topic; null once it has had a second
    private long _skippedBytes;

    /// <summary>Returns the messages to store, without <see cref="MessageOrigin.ProbableReplay"/>. They may include some of earlier batches.</summary>
    public async ValueTask<List<Delivery>> ResolveAsync(List<Delivery> batch)
    {
        if (!batch.Exists(one => one.Origin is MessageOrigin.Undecided or MessageOrigin.ProbableReplay))
        {
            return batch;
        }

        List<Delivery> resolved = [];
        foreach (Delivery delivery in batch)
        {
            MessageOrigin origin = delivery.Origin switch
            {
                MessageOrigin.Undecided => await AskBrokerAsync(onAedes: MessageOrigin.Publication),
                MessageOrigin.ProbableReplay => TrySkip(delivery) ? MessageOrigin.Replay : await AskBrokerAsync(onAedes: MessageOrigin.Undecided),
                _ => delivery.Origin,
            };
            if (origin == MessageOrigin.Undecided && _skipped.GetValueOrDefault(delivery.Message.Topic) is { } first)
            {
                _skipped[delivery.Message.Topic] = null;
                resolved.Add(first with { Origin = origin, WasSkipped = true });
            }

            resolved.Add(delivery with { Origin = origin });
        }

        return resolved;
    }

    private bool TrySkip(Delivery delivery)
    {
        bool isFirst = _skippedBytes + delivery.SizeBytes <= MessageQueue.MaxBytes && _skipped.TryAdd(delivery.Message.Topic, delivery);
        _skippedBytes += isFirst ? delivery.SizeBytes : 0;
        return isFirst;
    }

    private async ValueTask<MessageOrigin> AskBrokerAsync(MessageOrigin onAedes)
    {
        await probe.IdentifyAsync();
        return probe.Product switch
        {
            BrokerProduct.Aedes => onAedes,
            BrokerProduct.Mosquitto => MessageOrigin.Replay,
            _ => MessageOrigin.Undecided,
        };
    }
}
