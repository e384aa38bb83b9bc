namespace Tsdb.Server.Mqtt;

/// <summary>Distinguishes the retained messages that a subscription replays from the backlog of a session, on one connection. Not thread-safe.</summary>
/// <remarks>
/// By the standard, only a replay has the retain flag, but Aedes keeps it in a backlog. Aedes repeats an unacknowledged message on the next connection unless
/// that is a replay, so a connection that does not subscribe gets the backlog alone.
/// </remarks>
/// <param name="isAedes">True for a resumed session on Aedes. It fails if the connection ends before that is known.</param>
/// <param name="hasSubscribed">Returns true once the connection may get a replay.</param>
internal sealed class ReplayFilter(Task<bool> isAedes, Func<bool> hasSubscribed)
{
    /// <summary>True once a message is left to the next connection. So are all later ones that the broker can repeat, which keeps their order.</summary>
    public bool IsWithholding { get; private set; }

    /// <summary>Leaves the later messages to the next connection.</summary>
    public void Withhold() => IsWithholding = true;

    /// <summary>Returns the messages that this connection is to handle and acknowledge, with the replays marked.</summary>
    public async ValueTask<List<Delivery>> ApplyAsync(List<Delivery> batch)
    {
        if (batch.TrueForAll(one => one.IsUnrepeatable))
        {
            return batch.ConvertAll(one => one.Message.Retain ? one with { IsReplay = true } : one);
        }

        // A broker may end the connection for the probe, and would then repeat what was stored meanwhile.
        await ((Task)isAedes).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        IsWithholding |= !isAedes.IsCompletedSuccessfully;
        if (!IsWithholding && !batch.Exists(one => one.Message.Retain))
        {
            return batch;
        }

        bool flagsBacklog = !IsWithholding && await isAedes;
        IsWithholding |= flagsBacklog && hasSubscribed() && batch.Exists(MayBeBacklog);
        return
        [
            .. from one in batch
               where !IsWithholding || one.IsUnrepeatable
               select one with { IsReplay = one.Message.Retain && !(flagsBacklog && MayBeBacklog(one)) },
        ];
    }

    // Aedes queues no QoS 0 message.
    private static bool MayBeBacklog(Delivery delivery) => delivery.Message.Retain && !delivery.IsUnrepeatable;
}
