namespace Tsdb.Model.Operations;

/// <summary>Makes the writes of an open database or client durable if the process exits normally before that is disposed. Thread-safe.</summary>
/// <remarks>Nothing is closed, because other handlers of the exit may still use it.</remarks>
internal sealed class ExitSync : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly HashSet<ExitSync> Registered = []; // guarded by itself

    private readonly string _subject;
    private readonly Func<Task> _sync;

    /// <param name="subject">What a report of a loss calls the database or client.</param>
    /// <param name="sync">Completes when the earlier writes are durable, and throws if they are not.</param>
    public ExitSync(string subject, Func<Task> sync)
    {
        (_subject, _sync) = (subject, sync);
        lock (Registered)
        {
            if (Registered.Add(this) && Registered.Count == 1)
            {
                AppDomain.CurrentDomain.ProcessExit += SyncAll;
            }
        }
    }

    /// <summary>Turns an exit code of 0 into 1, for a loss that no caller can be told of.</summary>
    /// <remarks>That happens at the exit, because the result of <c>Main</c> would replace a code that is set earlier.</remarks>
    public static void FailProcess() => AppDomain.CurrentDomain.ProcessExit += static (_, _) => SetFailure();

    /// <summary>Ends the registration, so that nothing refers to the database or client. Idempotent.</summary>
    public void Dispose()
    {
        lock (Registered)
        {
            if (Registered.Remove(this) && Registered.Count == 0)
            {
                AppDomain.CurrentDomain.ProcessExit -= SyncAll; // the event would keep a plugin with this assembly loaded
            }
        }
    }

    private static void SetFailure() => Environment.ExitCode = Environment.ExitCode == 0 ? 1 : Environment.ExitCode;

    // The exiting thread only waits, so that a lock or a disk that hangs cannot hold it beyond the limit.
    private static void SyncAll(object? sender, EventArgs arguments)
    {
        ExitSync[] open;
        lock (Registered)
        {
            open = [.. Registered];
        }

        Task[] syncs = Array.ConvertAll(open, each => Task.Run(each._sync));
        Task.WaitAny([Task.WhenAll(syncs)], Limit);
        foreach ((ExitSync each, Task sync) in open.Zip(syncs).Where(pair => !pair.Second.IsCompletedSuccessfully))
        {
            // A logger may have been disposed by now, or may write from a thread that does not run again.
            string reason = sync.Exception?.InnerException?.Message ?? $"They were not stored within {Limit.TotalSeconds} s.";
            Console.Error.WriteLine($"tsdb: The process exits, and writes to {each._subject} may be lost. {reason}");
            SetFailure();
        }
    }
}
