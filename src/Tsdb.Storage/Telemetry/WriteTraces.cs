using System.Diagnostics;
using Tsdb.Model.Writing;

namespace Tsdb.Storage.Telemetry;

/// <summary>Shows in a writer's trace how long it waited for the disk and for other servers. A sync serves many writers, so each has its own wait.</summary>
internal static class WriteTraces
{
    private static readonly ActivitySource Source = new("Tsdb"); // the name that the database's queries are traced by

    /// <summary>The wait for the log; as it is where nobody listens.</summary>
    public static Task OfLog(Task written, Durability durability) => Traced(durability == Durability.Always ? "wal sync" : "wal write", written);

    /// <summary>The wait for other servers; as it is where nobody listens.</summary>
    public static Task OfCopies(Task copied) => Traced("copies", copied);

    private static Task Traced(string name, Task wait) => Source.HasListeners() && Activity.Current is not null ? TraceAsync(name, wait) : wait;

    private static async Task TraceAsync(string name, Task wait)
    {
        using Activity? activity = Source.StartActivity(name);
        try
        {
            await wait.ConfigureAwait(false);
        }
        catch (Exception error)
        {
            activity?.SetStatus(ActivityStatusCode.Error, error.Message);
            throw;
        }
    }
}
