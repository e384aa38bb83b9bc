namespace Tsdb.Testing.Processes;

/// <summary>Waits for work that a test watches or interrupts.</summary>
public static class TaskWaiting
{
    /// <summary>Returns whether the task has ended, in any way, after at most this time.</summary>
    public static async Task<bool> EndsWithinAsync(this Task task, TimeSpan time)
    {
        await task.WaitAsync(time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
