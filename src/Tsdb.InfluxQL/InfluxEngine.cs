using Tsdb.InfluxQL.Statements;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Time;
using Tsdb.Model.Errors;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL;

/// <summary>Executes InfluxQL on one tenant's data, on the calling thread, which it blocks. Safe for concurrent use.</summary>
/// <param name="store">The data.</param>
/// <param name="limits">The limits that InfluxQL shares with PromQL.</param>
/// <param name="options">Its own options.</param>
/// <param name="time">The clock.</param>
/// <param name="definitions">Serializes the changes of policies and continuous queries, which read an entry before they replace it.</param>
internal sealed class InfluxEngine(ITableStore store, QueryEngineOptions limits, InfluxQLOptions options, TimeProvider time, Lock definitions)
{
    private const string NotExecuted = "not executed";
    private const int PartBytes = 1 << 20;

    /// <exception cref="Query.Syntax.QuerySyntaxException">The text is invalid.</exception>
    public InfluxScript Parse(string text, Func<string, BoundValue?>? values) => new(InfluxParser.Parse(text, values, limits.Syntax));

    /// <summary>Parses a caller's text, which may have a million tokens, within the timeout.</summary>
    /// <exception cref="Query.Syntax.QuerySyntaxException">The text is invalid.</exception>
    /// <exception cref="Query.Errors.QueryTimeoutException">The timeout has passed.</exception>
    public InfluxScript Parse(string text, Func<string, BoundValue?>? values, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        using var deadline = new Deadline(Capped(timeout), time, cancellationToken);
        List<Statement> statements = [];
        return deadline.Try(() => statements = InfluxParser.Parse(text, values, limits.Syntax, deadline.Token)) is { } error ? throw error : new(statements);
    }

    /// <summary>Executes the statements in order. An invalid statement, an exceeded limit and the timeout become that statement's error.</summary>
    /// <exception cref="UnavailableException">The storage, a shard group or the memory that all queries share is unavailable.</exception>
    /// <exception cref="OperationCanceledException">The caller canceled.</exception>
    public InfluxResult Execute(InfluxScript script, InfluxQueryParameters parameters, CancellationToken cancellationToken)
    {
        using var deadline = new Deadline(Capped(parameters.Timeout), time, cancellationToken);
        StatementContext request = Open(parameters, deadline.Token);
        try
        {
            var results = new List<InfluxStatementResult>();
            foreach (Statement statement in script.Statements)
            {
                results.Add(results is [.., { Error: not null }]
                    ? new InfluxStatementResult { Exception = new StatementException(NotExecuted) }
                    : Execute(statement, request, parameters, deadline));
            }

            return new InfluxResult(results, request.Budget);
        }
        catch
        {
            request.Budget.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Like <see cref="Execute(InfluxScript, InfluxQueryParameters, CancellationToken)"/>, but computes each part when it is taken, and holds the raw rows of a
    /// <c>SELECT</c> in bounded memory. The caller sets the pace, so only a timeout of the parameters applies.
    /// </summary>
    public IEnumerable<ResultPart> Stream(InfluxScript script, InfluxQueryParameters parameters, CancellationToken cancellationToken)
    {
        using var deadline = new Deadline(parameters.Timeout ?? Timeout.InfiniteTimeSpan, time, cancellationToken);
        StatementContext request = Open(parameters, deadline.Token);
        using QueryBudget budget = request.Budget;
        TsdbException? error = null;
        foreach ((int id, Statement statement) in script.Statements.Index())
        {
            using StatementSnapshot? snapshot = SnapshotFor(statement);
            StatementContext context = Begin(statement, request, parameters, snapshot);
            using IEnumerator<InfluxSeries> pieces = Deferred(statement, context).GetEnumerator();
            for (bool hasMore = true; hasMore;)
            {
                (List<InfluxSeries> part, long sizeBytes) = ([], 0);
                error = error is not null ? new StatementException(NotExecuted) : deadline.Try(() =>
                {
                    for (; sizeBytes < PartBytes && (hasMore = pieces.MoveNext()); sizeBytes += pieces.Current.SizeBytes)
                    {
                        part.Add(pieces.Current);
                    }
                });
                hasMore &= error is null;
                if (!hasMore)
                {
                    snapshot?.Dispose(); // before the client takes its time with the last part
                }

                yield return new ResultPart(id, ResultOf(statement, context, part, error), IsLast: !hasMore);
            }

            context.Release(0, 0);
        }

        IEnumerable<InfluxSeries> Deferred(Statement statement, StatementContext context)
        {
            foreach (InfluxSeries piece in Run(statement, context, parameters, isStreamed: true))
            {
                yield return piece;
            }
        }
    }

    /// <summary>The time at which the next continuous query is due; null if there is none.</summary>
    public long? NextContinuousQueryNs(ContinuousQuerySchedule schedule) => schedule.NextNs(store.Schema);

    /// <summary>Runs the continuous queries that are due. Each step has its own timeout and memory limit.</summary>
    public IReadOnlyList<ContinuousQueryRun> RunContinuousQueries(
        ContinuousQuerySchedule schedule, InfluxQueryParameters parameters, CancellationToken cancellationToken)
    {
        StatementContext planning = Open(parameters, cancellationToken);
        using QueryBudget planningBudget = planning.Budget;
        return schedule.Run(store.Schema, new PolicyReader(planning), (job, lastNs) =>
        {
            using var deadline = new Deadline(Capped(parameters.Timeout), time, cancellationToken);
            using var snapshot = new StatementSnapshot(store);
            StatementContext context = AsQuery(Open(parameters, deadline.Token), allowsPartial: false) with { Snapshot = snapshot };
            using QueryBudget budget = context.Budget;
            long written = 0;
            TsdbException? error = deadline.Try(() => written = new ContinuousQueries(RequireCatalog(context)).Step(job, lastNs, definitions));
            job.Warning = context.Notes.Warnings.Concat(context.Notes.Hints).FirstOrDefault();
            return (written, error?.Message);
        });
    }

    /// <summary>Streams a database, or all of them, as line protocol. There is no timeout, and corrupt samples are an error.</summary>
    /// <exception cref="StatementException">The database does not exist.</exception>
    public IEnumerable<ReadOnlyMemory<byte>> ExportLines(
        string? database, TimeRange range, InfluxQueryParameters parameters, LineExport.Supplement supplement, CancellationToken cancellationToken)
    {
        using var snapshot = new StatementSnapshot(store);
        StatementContext context = Open(parameters, cancellationToken) with { ToleratesCorruption = false, Snapshot = snapshot };
        using QueryBudget budget = context.Budget;
        foreach (ReadOnlyMemory<byte> lines in new LineExport(context, supplement).Export(database, range))
        {
            yield return lines;
        }
    }

    /// <inheritdoc cref="TagLearner.Learn"/>
    public void LearnTags(IEnumerable<string> databases, CancellationToken cancellationToken)
    {
        StatementContext context = Open(new InfluxQueryParameters(), cancellationToken);
        using QueryBudget budget = context.Budget;
        new TagLearner(context).Learn(databases);
    }

    /// <summary>Returns the selectors of a deletion from one retention policy of a database, which need not exist.</summary>
    /// <exception cref="StatementException">The deletion is invalid, or cannot be exact.</exception>
    public IReadOnlyList<IReadOnlyList<LabelMatcher>> SelectorsOf(
        DeleteStatement deletion, TimeRange range, string database, string? policy, CancellationToken cancellationToken)
    {
        StatementContext context = Open(new InfluxQueryParameters(), cancellationToken);
        using QueryBudget budget = context.Budget;
        return new Deletions(context).SelectorsInPolicy(deletion, range, database, policy);
    }

    /// <inheritdoc cref="Deletions.SelectorsAsRead"/>
    /// <exception cref="StatementException">The deletion is invalid, or cannot be exact.</exception>
    public IReadOnlyList<IReadOnlyList<LabelMatcher>> SelectorsAsRead(
        DeleteStatement deletion, TimeRange range, string database, string? policy, CancellationToken cancellationToken)
    {
        StatementContext context = Open(new InfluxQueryParameters(), cancellationToken);
        using QueryBudget budget = context.Budget;
        return new Deletions(context).SelectorsAsRead(deletion, range, database, policy);
    }

    /// <inheritdoc cref="Deletions.ForgetEmptyFields"/>
    public void ForgetEmptyFields(string database, string measurement, string[] names, CancellationToken cancellationToken)
    {
        StatementContext context = Open(new InfluxQueryParameters(), cancellationToken);
        using QueryBudget budget = context.Budget;
        new Deletions(context).ForgetEmptyFields(database, measurement, names);
    }

    private static InfluxSeries ShowQueries(IRunningQueries? running) => Listings.Of(
        null,
        ["qid", "query", "database", "duration", "status"],
        from query in running?.List() ?? []
        let duration = DurationText.Of((long)query.Duration.TotalMilliseconds * Timestamps.NsPerMillisecond)
        select (FieldValue[])[FieldValue.From(query.Id), .. Listings.Row(query.Text, query.Database, duration, "running")]);

    private static InfluxStatementResult ResultOf(Statement statement, StatementContext context, IReadOnlyList<InfluxSeries> series, TsdbException? error) =>
        new()
        {
            Series = series is [{ IsPlaceholder: true }] ? [] : series,
            Shape = series is [var first, ..] ? first : null,
            Exception = error,
            Warnings = [.. context.Notes.Warnings, .. context.Notes.Infos],
            ColumnWarnings = context.Notes.ColumnWarnings,
            Hints = context.Notes.Hints,
            Zone = (statement as SelectStatement)?.Zone,
        };

    private static StatementContext AsQuery(StatementContext context, bool allowsPartial) =>
        context with { Notes = ReadingNotes.OfQuery(allowsPartial), IsQuery = true };

    private TimeSpan Capped(TimeSpan? timeout) => timeout < limits.Timeout ? timeout.Value : limits.Timeout;

    private StatementSnapshot? SnapshotFor(Statement statement) => statement is SelectStatement or ShowStatement ? new StatementSnapshot(store) : null;

    // Returns the context of the request's next statement.
    private StatementContext Begin(Statement statement, StatementContext request, InfluxQueryParameters parameters, StatementSnapshot? snapshot)
    {
        StatementContext context = request with { Notes = new(), Snapshot = snapshot };
        if (statement is SelectStatement or ShowStatement)
        {
            bool storesResult = statement is SelectStatement { Target: not null };
            context = AsQuery(context, allowsPartial: !storesResult && (parameters.AllowsPartial ?? limits.AllowPartialResults));
        }

        // The other statements still run, because an operator needs them to rebuild the catalog.
        if (statement is not SelectStatement && store.Schema.LossWarning is { } warning)
        {
            context.Notes.Warn(warning);
        }

        return context;
    }

    // Without its catalog, SELECT * would lack fields, and read the wrong retention policy.
    private StatementContext RequireCatalog(StatementContext context)
    {
        if (store.Schema.LossWarning is { } warning)
        {
            context.Notes.ReportLost(warning);
        }

        return context;
    }

    private StatementContext Open(InfluxQueryParameters parameters, CancellationToken stop)
    {
        var budget = new QueryBudget(limits.MaxSamplesPerQuery, (parameters.Memory ?? limits.Memory).Open(limits.MaxBytesPerQuery), stop, parameters.GiveWay);
        string? database = parameters.Database is "" ? null : parameters.Database;
        return new StatementContext(store, database, parameters.RetentionPolicy, Timestamps.FromDateTimeOffset(time.GetUtcNow()), budget, stop)
        {
            BatchRows = options.BatchRows,
            MaxBuckets = options.MaxBuckets,
            FillPreviousLookback = options.FillPreviousLookback,
            Parallelism = limits.Parallelism,
            ScheduleWorker = parameters.CallHelper,
            Progress = parameters.Progress,
            RequireAdmin = parameters.RequireAdmin,
        };
    }

    private InfluxStatementResult Execute(Statement statement, StatementContext request, InfluxQueryParameters parameters, Deadline deadline)
    {
        using StatementSnapshot? snapshot = SnapshotFor(statement);
        StatementContext context = Begin(statement, request, parameters, snapshot);
        (long samples, long bytes) = (context.Budget.HeldSamples, context.Budget.HeldBytes);
        InfluxSeries[] tables = [];
        TsdbException? error = deadline.Try(() => tables = [.. Run(statement, context, parameters, isStreamed: false)]);

        // Only the result stays in memory. Its buffers may be half empty.
        long cells = tables.Sum(table => (long)table.RowCount * table.Columns.Count);
        context.Release(samples + cells, bytes + (2 * tables.Sum(table => table.SizeBytes)));
        return ResultOf(statement, context, tables, error);
    }

    private IEnumerable<InfluxSeries> Run(Statement statement, StatementContext context, InfluxQueryParameters request, bool isStreamed) => statement switch
    {
        SelectStatement { Target: null } select => Selection.Execute(select, RequireCatalog(context).ForQuery(), isStreamed, request.WantsHints),
        SelectStatement select => Selection.Execute(select, RequireCatalog(context), isStreamed, request.WantsHints),
        ShowStatement { Subject: ShowSubject.Databases } => [new Policies(context.ForQuery()).ShowDatabases()],
        ShowStatement { Subject: ShowSubject.Policies } show => [new Policies(context.ForQuery()).Show(show.Database)],
        ShowStatement { Subject: ShowSubject.ContinuousQueries } => new ContinuousQueries(context).Show(),
        ShowStatement { Subject: ShowSubject.Queries } => [ShowQueries(request.Running)],
        ShowStatement show => new SchemaListing(show, context.ForQuery()).Execute(),
        KillStatement kill => request.Running?.Cancel(kill.QueryId) == true ? [] : throw new StatementException($"no such query id: {kill.QueryId}"),
        UnsupportedStatement unsupported => throw new StatementException(unsupported.Message),
        _ => Change(statement, context),
    };

    private InfluxSeries[] Change(Statement statement, StatementContext context)
    {
        var deletions = new Deletions(context);
        Action change = statement switch
        {
            DeleteStatement { IsOfOnePolicy: true } delete => () => new Deletions(context.WithQueriedNames()).Delete(delete),
            DeleteStatement delete => () => deletions.Delete(delete),
            DropMeasurementStatement drop => () => deletions.DropMeasurement(drop),
            DropDatabaseStatement drop => () => deletions.DropDatabase(drop.Name),
            DropPolicyStatement drop => () => deletions.DropPolicy(drop),
            CreateDatabaseStatement create => () => new Policies(context).CreateDatabase(create),
            DefinePolicyStatement define => () => new Policies(context).Define(define),
            CreateContinuousQueryStatement create => () => new ContinuousQueries(context).Create(create),
            _ => () => new ContinuousQueries(context).Drop((DropContinuousQueryStatement)statement),
        };
        lock (definitions)
        {
            change();
        }

        return [];
    }
}
