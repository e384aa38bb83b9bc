using Tsdb.Embedded;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Query.Errors;
using Tsdb.Query.Results;
using Tsdb.Rules.Files;
using Tsdb.Sql;

namespace Tsdb.Rules.Evaluation;

/// <summary>One admission by the host. The queries and templates that run in it share a thread, a timeout and a memory budget.</summary>
/// <param name="evaluate">Evaluates an instant query at a time in milliseconds.</param>
/// <param name="parameters">The parameters of all queries.</param>
/// <param name="stop">Canceled at the timeout, by an administrator, or by the caller.</param>
internal sealed class QuerySlot(
    Func<string, long, QueryParameters, CancellationToken, QueryResult> evaluate, QueryParameters parameters, CancellationToken stop)
{
    /// <summary>The parameters that a host starts from.</summary>
    public static QueryParameters Recurring { get; } = new() { IsRecurring = true };

    public CancellationToken Stop => stop;

    /// <summary>The database that SQL reads; null where the host has only series.</summary>
    public TimeSeriesDatabase? Tables { private get; init; }

    /// <summary>Evaluates the expression of a rule. The caller disposes the result.</summary>
    public RuleResult Evaluate(Rule rule, EvaluationRun run)
    {
        if (rule.Chart is { } chart)
        {
            TimeSeriesDatabase database = Tables ?? throw new QueryExecutionException("a rule with a chart reads a database, and a test has only series");
            using var context = new ChartContext(database, parameters with { IsRecurring = false }, stop);
            return ChartAlerts.Evaluate(rule, chart, context, run.SampleMs);
        }

        if (rule.Database is null)
        {
            return RuleResult.Of(Query(rule.Expression, run.SampleMs));
        }

        var request = new SqlRequest
        {
            Database = rule.Database,
            NowNs = run.SampleMs * Timestamps.NsPerMillisecond,
            AsOfNs = run.IsLive ? null : run.TimeMs * Timestamps.NsPerMillisecond,
            AllowsPartial = parameters.AllowsPartial ?? false,
            NumericColumn = SqlSamples.ValueColumn,
            FindsKeys = true,
            Memory = parameters.Memory,
            Progress = parameters.Progress,
            GiveWay = parameters.GiveWay,
            CallHelper = parameters.CallHelper,
        };
        SqlEngine engine = Tables?.Open.Sql ?? throw new QueryExecutionException("a rule in SQL reads tables, and a test has only series");
        using SqlCursor cursor = engine.Open(rule.Expression, request, stop);
        SqlRows table = SqlSamples.Read(cursor, rule.IsAlerting);
        return new RuleResult(new ResultVector(table.Rows), ResultVector.IsPartial(cursor.Warnings)) { Table = table };
    }

    /// <summary>Evaluates an instant query, optionally with another lookback delta. The caller disposes the result.</summary>
    public QueryResult Query(string query, long atMs, TimeSpan? lookback = null) =>
        evaluate(query, atMs, lookback is null ? parameters : parameters with { Lookback = lookback }, stop);

    /// <summary>Lets the host throttle or stop work other than queries.</summary>
    public void GiveWay()
    {
        stop.ThrowIfCancellationRequested();
        parameters.GiveWay?.Invoke(stop);
    }
}
