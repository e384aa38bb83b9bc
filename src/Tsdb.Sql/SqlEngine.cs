using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Syntax;
using Tsdb.Sql.Aggregates;
using Tsdb.Sql.Binding;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Optimizing;
using Tsdb.Sql.Types;
using Tsdb.Sql.Windows;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Sql;

/// <summary>Executes SQL on one tenant's data. Safe for concurrent use.</summary>
/// <param name="store">The data.</param>
/// <param name="limits">The limits that all query languages share.</param>
/// <param name="maxBuckets">The most bins that gap filling gives a group.</param>
/// <param name="time">The clock.</param>
internal sealed class SqlEngine(ITableStore store, QueryEngineOptions limits, int maxBuckets, TimeProvider time)
{
    /// <summary>The names of all functions, by kind.</summary>
    public static IEnumerable<(string Kind, IEnumerable<string> Names)> Functions =>
    [
        ("Aggregate", AggregateFunctions.Names.Concat(SpanFunctions.Names)), ("Window", WindowFunctions.Names), ("Gap filling", CallBinder.FillNames),
        .. ScalarFunctions.Kinds,
    ];

    /// <summary>Returns the columns of a query without executing it.</summary>
    /// <inheritdoc cref="Open" path="/exception"/>
    public IReadOnlyList<SqlColumn> Describe(string text, SqlRequest request, CancellationToken cancellationToken)
    {
        using SqlCursor cursor = Prepare(text, request, runsSubqueries: false, cancellationToken);
        return cursor.Columns;
    }

    /// <summary>Binds a query, and runs the subqueries in its expressions.</summary>
    /// <exception cref="QuerySyntaxException">The query is invalid or not supported.</exception>
    /// <exception cref="StatementException">The database does not exist, or a value cannot be computed.</exception>
    public SqlCursor Open(string text, SqlRequest request, CancellationToken cancellationToken) =>
        Prepare(text, request, runsSubqueries: true, cancellationToken);

    private SqlCursor Prepare(string text, SqlRequest request, bool runsSubqueries, CancellationToken cancellationToken)
    {
        TimeSpan timeout = request.Timeout is { } own && (request.IsStreamed || own < limits.Timeout) ? own : limits.Timeout;
        var deadline = new Deadline(timeout, time, cancellationToken);
        StatementContext context = ContextOf(request, deadline.Token);
        var cursor = new SqlCursor(context, deadline, isTimedPerBatch: request is { IsStreamed: true, Timeout: null });
        try
        {
            if (store.Schema.LossWarning is { } warning)
            {
                context.Notes.ReportLost(warning);
            }

            var session = new BindingSession(context.ForQuery(), limits.Syntax)
            {
                Parameters = request.Values,
                Optimize = plan => request.PushesDown ? Optimizer.Optimize(plan, context.Budget, request.HeldBytes, request.AsOfNs) : plan,
                RunsSubqueries = runsSubqueries,
            };
            cursor.Prepare(text, session, request);
            return cursor;
        }
        catch
        {
            cursor.Dispose();
            throw;
        }
    }

    private StatementContext ContextOf(SqlRequest request, CancellationToken stop)
    {
        var snapshot = new StatementSnapshot(store);
        var budget = new QueryBudget(limits.MaxSamplesPerQuery, (request.Memory ?? limits.Memory).Open(limits.MaxBytesPerQuery), stop, request.GiveWay);
        string? database = request.Database is "" ? null : request.Database;
        long nowNs = request.NowNs ?? Timestamps.FromDateTimeOffset(time.GetUtcNow());
        return new StatementContext(store, database, request.RetentionPolicy, nowNs, budget, stop)
        {
            BatchRows = request.BatchRows,
            MaxBuckets = maxBuckets,
            Notes = ReadingNotes.OfQuery(request.AllowsPartial ?? limits.AllowPartialResults),
            IsQuery = true,
            Parallelism = limits.Parallelism,
            ScheduleWorker = request.CallHelper,
            Progress = request.Progress,
            Snapshot = snapshot,
            RequireAdmin = () => throw new InvalidOperationException("SQL is read-only."),
        };
    }
}
