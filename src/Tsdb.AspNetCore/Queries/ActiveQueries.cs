using System.Collections.Concurrent;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Transport;
using Tsdb.Model.Files;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Queries;

/// <summary>The queries that are queued, running or sending their response. Safe for concurrent use.</summary>
internal sealed partial class ActiveQueries(
    QueryOptions options, QueryMemory memory, IFileSystem files, TimeProvider time, ILogger<ActiveQueries> logger) : IDisposable
{
    private const int SlotPools = 6; // queries and parts, each short, long, or the only one of a tenant

    private readonly ConcurrentDictionary<long, RunningQuery> _queries = new();
    private readonly LargeResponses _responses = new(memory);
    private volatile ActiveQueryJournal? _journal;
    private long _lastId;

    /// <summary>Returns the queries in order of arrival.</summary>
    public IReadOnlyList<RunningQuery> List() => [.. _queries.Values.OrderBy(query => query.Id)];

    /// <summary>Opens the journal of running queries and logs those that a crash interrupted. Call once, with the data directory locked.</summary>
    public void OpenJournal(string directory)
    {
        try
        {
            _journal = ActiveQueryJournal.Open(files, directory, SlotPools * options.MaxConcurrency, out IReadOnlyList<AbandonedQuery> abandoned);
            foreach (AbandonedQuery query in abandoned)
            {
                LogInterruptedQuery(logger, query.Text, query.Client, Timestamps.ToDateTimeOffset(query.StartNs));
            }
        }
        catch (IOException error)
        {
            LogJournalOpenFailed(logger, error);
        }
    }

    /// <summary>Closes the journal.</summary>
    public void CloseJournal()
    {
        _journal?.Dispose();
        _journal = null;
    }

    /// <summary>Adds a queued query.</summary>
    public RunningQuery Add(QueryDescription description)
    {
        QueryMemory share = description.Tenant?.QueryMemory ?? memory;
        var query = new RunningQuery(
            Interlocked.Increment(ref _lastId), description, time.GetUtcNow(), () => share.Open(options.Engine.MaxBytesPerQuery))
        {
            Responses = _responses,
            RuleMemory = description.Priority == QueryPriority.Rule ? share.ForRules : null,
        };
        description.Request?.Features.Set<IResponseAdmission>(query);
        _queries[query.Id] = query;
        return query;
    }

    /// <summary>Removes a query.</summary>
    public void Remove(RunningQuery query)
    {
        _queries.TryRemove(query.Id, out _);
        _responses.Remove(query);
    }

    /// <summary>Evaluates a query, recording it in the journal while it runs.</summary>
    public T RunJournaled<T>(RunningQuery query, Func<RunningQuery, T> evaluate)
    {
        ActiveQueryJournal? journal = _journal;
        int slot = journal?.Enter(query) ?? -1;
        query.State = QueryState.Running; // set after the journal entry, so a query seen as running is in the journal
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

    [LoggerMessage(40, LogLevel.Warning, "Query from {Client}, started at {Start:O}, was running when the server shut down uncleanly: {Query}")]
    private static partial void LogInterruptedQuery(ILogger logger, string query, string client, DateTimeOffset start);

    [LoggerMessage(41, LogLevel.Warning, "Cannot open the active query journal; queries interrupted by a crash will not be logged")]
    private static partial void LogJournalOpenFailed(ILogger logger, Exception error);
}
