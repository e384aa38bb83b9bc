namespace Tsdb.Server.Mqtt;

/// <summary>Spaces the batches of a busy connection, because each costs a request and an fsync, as much as some 20 messages. Not thread-safe.</summary>
/// <remarks>
/// A broker limits the unacknowledged messages, often to 20, and does not report that window. The interval therefore grows with the largest batch so far,
/// which the window is known to hold.
/// </remarks>
internal sealed class BatchPace(TimeProvider time)
{
    private const int MessagesPerMillisecond = 50; // the rate that the interval always permits
    private const int MaxIntervalMs = 10;

    private long _lastBatch;
    private int _window;

    /// <summary>Completes when the next batch is due.</summary>
    public Task WaitAsync(CancellationToken cancellationToken)
    {
        var interval = TimeSpan.FromMilliseconds(Math.Min(_window / MessagesPerMillisecond, MaxIntervalMs));
        TimeSpan remaining = interval - time.GetElapsedTime(_lastBatch);
        return remaining > TimeSpan.Zero ? Task.Delay(remaining, time, cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Records the start of a batch, with its number of QoS 1 messages.</summary>
    public void Start(int unacknowledged) => (_lastBatch, _window) = (time.GetTimestamp(), Math.Max(_window, unacknowledged));
}
