using System.Diagnostics;
using Tsdb.Model.Writing;

namespace Tsdb.Storage.Telemetry;

/// <summary>Adds spans for a write's waits on the disk and on replicas. One fsync serves many writers, so each traces its own wait.</summary>
internal static class WriteTraces
{
    private static readonly ActivitySource Source = new("Tsdb"); // the same source name as query traces

    /// <summary>Starts and traces the wait for the WAL, which may block. Returns its task unchanged if tracing is off.</summary>
    public static Task OfWal(Func<Task> wait, Durability durability) => Traced(durability == Durability.Always ? "wal sync" : "wal write", wait);

    /// <summary>Traces the wait for replicas. Returns the task unchanged if tracing is off.</summary>
    public static Task OfReplicas(Task replicated) => Traced("copies", () => replicated);

    private static Task Traced(string name, Func<Task> wait) => Source.HasListeners() && Activity.Current is not null ? TraceAsync(name, wait) : wait();

    private static async Task TraceAsync(string name, Func<Task> wait)
    {
        using Activity? activity = Source.StartActivity(name);
        try
        {
            await wait().ConfigureAwait(false);
        }
        catch (Exception error)
        {
            activity?.SetStatus(ActivityStatusCode.Error, error.Message);
            throw;
        }
    }
}
