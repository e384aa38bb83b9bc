namespace Tsdb.Server.Mqtt;

/// <summary>Why the broker has sent a message.</summary>
internal enum MessageOrigin
{
    /// <summary>It was published while the session had its filter.</summary>
    Publication,

    /// <summary>It was retained, and its filter has been subscribed since.</summary>
    Replay,

    /// <summary>It has the retain flag, and the broker is unknown.</summary>
    Undecided,
}

/// <summary>Tells the retained messages that a subscription replays from the backlog of a session, on one connection. Not thread-safe.</summary>
/// <remarks>
/// Aedes keeps the retain flag in a backlog. It repeats an unacknowledged message on the next connection unless that is a replay, so a connection that does not
/// subscribe gets the backlog alone.
/// </remarks>
/// <param name="probe">Identifies the broker.</param>
/// <param name="filters">Subscribes.</param>
internal sealed class OriginResolver(BrokerProbe probe, FilterUpdate filters)
{
    /// <summary>True if only replays have the retain flag.</summary>
    public bool TrustsFlag { private get; set; }

    /// <summary>True once a message is left to the next connection. So are all later ones that the broker can repeat, which keeps their order.</summary>
    public bool IsWithholding { get; private set; }

    /// <summary>Returns the messages that this connection is to handle and acknowledge, each with its origin.</summary>
    public async ValueTask<List<Delivery>> ResolveAsync(List<Delivery> batch)
    {
        if (!IsWithholding && !batch.Exists(one => one.Message.Retain))
        {
            return batch;
        }

        BrokerProduct product = BrokerProduct.Unknown;
        if (batch.Exists(IsAmbiguous))
        {
            product = await probe.IdentifyAsync();
            IsWithholding |= probe.IsUnfinished || (product == BrokerProduct.Aedes && filters.HasSubscribed);
        }

        return [.. batch.Where(one => !IsWithholding || one.IsUnrepeatable).Select(one => one with { Origin = OriginOf(one, product) })];
    }

    // Aedes queues no QoS 0 message.
    private bool IsAmbiguous(Delivery delivery) => delivery.Message.Retain && !delivery.IsUnrepeatable && !TrustsFlag;

    private MessageOrigin OriginOf(Delivery delivery, BrokerProduct product)
    {
        if (!IsAmbiguous(delivery))
        {
            return delivery.Message.Retain ? MessageOrigin.Replay : MessageOrigin.Publication;
        }

        return product switch
        {
            BrokerProduct.Aedes => MessageOrigin.Publication,
            BrokerProduct.Mosquitto => MessageOrigin.Replay,
            _ => MessageOrigin.Undecided,
        };
    }
}
