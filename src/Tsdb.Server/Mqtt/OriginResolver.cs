namespace Tsdb.Server.Mqtt;

/// <summary>Decides the messages of one connection that may be a backlog or a replay, as far as that is possible. Not thread-safe.</summary>
/// <remarks>Aedes repeats an unacknowledged message on the next connection, unless it is a replay. So that connection decides those of Aedes.</remarks>
/// <param name="probe">Identifies the broker.</param>
internal sealed class OriginResolver(BrokerProbe probe)
{
    /// <summary>True once a message is left to the next connection. So are all later ones that the broker can repeat, which keeps their order.</summary>
    public bool IsWithholding { get; private set; }

    /// <summary>Returns the messages for this connection, without <see cref="MessageOrigin.ProbableReplay"/>.</summary>
    public async ValueTask<List<Delivery>> ResolveAsync(List<Delivery> batch)
    {
        if (!IsWithholding && !batch.Exists(one => one.Origin is MessageOrigin.Undecided or MessageOrigin.ProbableReplay))
        {
            return batch;
        }

        List<Delivery> resolved = [];
        foreach (Delivery delivery in batch)
        {
            MessageOrigin origin = delivery.Origin switch
            {
                MessageOrigin.Undecided => await AskBrokerAsync(onAedes: MessageOrigin.Publication),
                MessageOrigin.ProbableReplay => await AskBrokerAsync(onAedes: MessageOrigin.Withheld),
                _ => delivery.Origin,
            };
            IsWithholding |= origin == MessageOrigin.Withheld;
            if (!IsWithholding || origin != MessageOrigin.Publication || delivery.IsUnrepeatable)
            {
                resolved.Add(delivery with { Origin = origin });
            }
        }

        return resolved;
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
