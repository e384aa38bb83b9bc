using System.Collections.Concurrent;
using Tsdb.Model.Files;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Queries;

/// <summary>The queries that wait, run or are being answered. Safe for concurrent use.</summary>
internal sealed partial class ActiveQueries(
    QueryOptions options, QueryMemory memory, IFileSystem files, TimeProvider time, ILogger<ActiveQueries> logger) : IDisposable
{
    private readonly ConcurrentDictionary<long, RunningQuery> _queries = new();
    private volatile ActiveQueryJournal? _journal;
    private long _lastId;

    /// <summary>The queries, those that came first first.</summary>
    public IReadOnlyList<RunningQuery> List() => [.. _queries.Values.OrderBy(query => query.Id)];

    /// <summary>Begins to keep the running queries in the data folder, and tells those that a crash ended. Call it once, when the folder is held.</summary>
    public void OpenJournal(string folder)
    {
        try
        {
            _journal = ActiveQueryJournal.Open(files, folder, 2 * options.MaxConcurrency, out IReadOnlyList<AbandonedQuery> abandoned);
            foreach (AbandonedQuery query in abandoned)
            {
                LogAbandoned(logger, query.Text, query.Client, Timestamps.ToDateTimeOffset(query.StartNs));
            }
        }
        catch (IOException error)
        {
            LogNoJournal(logger, error);
        }
    }

    /// <summary>Lets go of the data folder.</summary>
    public void CloseJournal()
    {
        _journal?.Dispose();
        _journal = null;
    }

    /// <summary>Adds a query that waits for its turn.</summary>
    public RunningQuery Add(QueryDescription description)
    {
        QueryMemory share = description.Tenant?.QueryMemory ?? memory;
        var query = new RunningQuery(Interlocked.Increment(ref _lastId), description, time.GetUtcNow(), () => share.Open(options.MaxBytes));
        _queries[query.Id] = query;
        return query;
    }

    /// <summary>Removes a query.</summary>
    public void Remove(RunningQuery query) => _queries.TryRemove(query.Id, out _);

    /// <summary>Does what a query does, with the query in the data folder's list meanwhile.</summary>
    public T Journaled<T>(RunningQuery query, Func<RunningQuery, T> evaluate)
    {
        ActiveQueryJournal? journal = _journal;
        int slot = journal?.Enter(query) ?? -1;
        query.State = QueryState.Running; // whoever sees this and ends the process finds the query in the list
        try
        {
            return evaluate(query);
        }
        finally
        {
            journal?.Leave(slot);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => CloseJournal();

    [LoggerMessage(40, LogLevel.Warning, "When the server last ended without being stopped, this query was running, from {Client} since {Start:O}: {Query}")]
    private static partial void LogAbandoned(ILogger logger, string query, string client, DateTimeOffset start);

    [LoggerMessage(41, LogLevel.Warning, "Running queries are not kept in the data folder")]
    private static partial void LogNoJournal(ILogger logger, Exception error);
}
