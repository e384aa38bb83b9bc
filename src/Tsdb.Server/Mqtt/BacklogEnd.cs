namespace Tsdb.Server.Mqtt;

/// <summary>Estimates when a session's backlog has been stored, which MQTT does not mark.</summary>
/// <remarks>
/// A replay should follow it. Mosquitto has one limited queue for both, and Aedes mixes up packet IDs if a large backlog is interrupted. A wrong estimate does
/// not change what a message is taken for.
/// </remarks>
internal static class BacklogEnd
{
    private const int MaxLiveMessages = 100; // in one interval

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    /// <summary>Returns false if the connection ends first.</summary>
    public static async Task<bool> WaitAsync(MessageQueue queue, Task ended, TimeProvider time)
    {
        long start = time.GetTimestamp();
        bool isBusy = true;
        while (isBusy && !ended.IsCompleted && time.GetElapsedTime(start) < MaxWait)
        {
            long before = queue.Count;
            await Task.WhenAny(ended, Task.Delay(Interval, time));
            isBusy = queue.Bytes > 0 || queue.Count - before > MaxLiveMessages;
        }

        return !ended.IsCompleted;
    }
}
