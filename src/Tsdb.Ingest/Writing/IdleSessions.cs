using System.Collections.Concurrent;

namespace Tsdb.Ingest.Writing;

/// <summary>A pool of protocol sessions, which keeps their buffers between requests. Each session serves one request at a time. Thread-safe.</summary>
/// <param name="create">Creates a session when the pool is empty.</param>
internal sealed class IdleSessions<TSession>(Func<TSession> create)
    where TSession : class
{
    private const int MaxIdle = 64;
    private const int MaxReusedBytes = 8 << 20; // buffers grow with the input, and idle sessions are outside any memory budget

    // A ConcurrentBag would keep a closed database in memory: threads hold its items, and a session refers back to it.
    private readonly ConcurrentStack<TSession> _idle = new();

    /// <summary>How many are idle.</summary>
    public int Count => _idle.Count;

    /// <summary>Rents a session, which must be returned even if the request fails.</summary>
    public TSession Rent() => _idle.TryPop(out TSession? session) ? session : create();

    /// <summary>Keeps a session for the next request, unless there are many or its buffers may be large.</summary>
    /// <param name="session">The session.</param>
    /// <param name="largestInputBytes">The largest message or line that it read; 0 if the session trims its own buffers.</param>
    public void Return(TSession session, int largestInputBytes = 0)
    {
        if (largestInputBytes <= MaxReusedBytes && _idle.Count < MaxIdle)
        {
            _idle.Push(session);
        }
    }
}
