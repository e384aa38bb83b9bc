namespace Tsdb.Server.Mqtt;

/// <summary>Estimates when a session's backlog has been stored, which MQTT does not mark.</summary>
/// <remarks>
/// A replay should follow it. Mosquitto has one limited queue for both, and Aedes mixes up packet IDs if a large backlog is interrupted. A wrong estimate does
/// not change what a message is taken for.
/// </remarks>
internal static class BacklogEnd
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private const int MaxLiveMessages = 100; // in one interval

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2); // since the last message with the retain flag, which no live one has

    /// <summary>Returns false if the connection ends first.</summary>
    /// <param name="queue">The messages of the connection.</param>
    /// <param name="ended">Completes when it has ended.</param>
    /// <param name="onBusy">Is called after each interval that prolongs the wait.</param>
    /// <param name="time">The clock.</param>
    public static async Task<bool> WaitAsync(MessageQueue queue, Task ended, Action onBusy, TimeProvider time)
    {
        for (long start = time.GetTimestamp(); time.GetElapsedTime(start) < MaxWait; onBusy())
        {
            (long count, long flaggedCount) = (queue.Count, queue.FlaggedCount);
            await Task.WhenAny(ended, Task.Delay(Interval, time));
            bool isQuiet = queue.Bytes == 0 && queue.Count - count <= MaxLiveMessages;
            if (ended.IsCompleted || isQuiet)
            {
                break;
            }

            start = queue.FlaggedCount == flaggedCount ? start : time.GetTimestamp();
        }

        return !ended.IsCompleted;
    }
}
