using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Query.Analysis;
using Tsdb.Query.Caching;
using Tsdb.Query.Distributed;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Explaining;
using Tsdb.Query.Planning;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query;

/// <summary>Evaluates PromQL over a series source. Safe for concurrent use. A query runs on the calling thread; large queries also use pool threads.</summary>
/// <remarks>
/// The query is parsed into a syntax tree and planned into an operator tree. Operators pull one series at a time, with all its steps, so only aggregation and
/// join state is held in memory.
/// </remarks>
internal sealed class QueryEngine
{
    private readonly ISeriesSource _source;
    private readonly QueryEngineOptions _options;
    private readonly TimeProvider _timeProvider;
    private readonly ParsedQueries _parsed;
    private readonly ConditionalWeakTable<string, Expression> _recurring = [];
    private readonly ResultCache? _cache;
    private ConcurrentDictionary<TenantId, QueryMemory>? _memoryOfParts; // created by the first part
    private ParsedQueries? _parsedParts; // accepts every feature: the coordinator's settings apply

    /// <summary>Creates an engine.</summary>
    /// <param name="source">The source of series.</param>
    /// <param name="options">Limits and defaults; validated here.</param>
    /// <param name="timeProvider">The clock used for timeouts.</param>
    public QueryEngine(ISeriesSource source, QueryEngineOptions options, TimeProvider timeProvider)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(timeProvider);
        options.Validate();
        _source = source;
        _options = options;
        _timeProvider = timeProvider;
        _parsed = new ParsedQueries(options.Features, options.Syntax);
        _cache = options.CacheBytes > 0 && !options.Features.DelayedNameRemoval ? new ResultCache(options.CacheBytes) : null;
    }

    /// <summary>The statistics of the result cache; all 0 if it is disabled.</summary>
    public QueryCacheStatistics CacheStatistics => _cache?.Statistics ?? new QueryCacheStatistics(0, 0, 0);

    /// <summary>Evaluates a query at one time.</summary>
    /// <param name="query">The PromQL text.</param>
    /// <param name="timestampMs">The evaluation time, in milliseconds since the Unix epoch.</param>
    /// <param name="parameters">Per-request parameters; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the query. Checked between series and periodically within long ones.</param>
    /// <returns>A scalar, string, vector or, for a range selector, a matrix of raw samples; the caller disposes it.</returns>
    /// <exception cref="Syntax.QuerySyntaxException">The query is not valid PromQL or uses a disabled feature.</exception>
    /// <exception cref="QueryExecutionException">The query cannot be evaluated over this data.</exception>
    /// <exception cref="CorruptionException">The query needs corrupt data; see <see cref="QueryEngineOptions.AllowPartialResults"/>.</exception>
    /// <exception cref="UnsupportedQueryException">The query encountered an unsupported data type.</exception>
    /// <exception cref="LimitExceededException">The query exceeded its sample or memory limit.</exception>
    /// <exception cref="UnavailableException">The memory limit shared by all queries was exceeded.</exception>
    /// <exception cref="QueryTimeoutException">The query timed out.</exception>
    /// <exception cref="OperationCanceledException">The caller canceled the query.</exception>
    public QueryResult Instant(
        string query, long timestampMs, QueryParameters? parameters = null, CancellationToken cancellationToken = default) =>
        Instant(query, new QueryTime(timestampMs), parameters, cancellationToken);

    /// <summary>Evaluates a query at one time, which is not rounded to milliseconds; otherwise like the other overload.</summary>
    public QueryResult Instant(string query, DateTimeOffset at, QueryParameters? parameters = null, CancellationToken cancellationToken = default) =>
        Instant(query, QueryTime.Of(at), parameters, cancellationToken);

    /// <summary>Evaluates a query at every step from <paramref name="startMs"/> to <paramref name="endMs"/>, both included.</summary>
    /// <param name="query">The PromQL text; its value must be a scalar or an instant vector.</param>
    /// <param name="startMs">The first step, in milliseconds since the Unix epoch.</param>
    /// <param name="endMs">The end time, not before the start. The last step may be earlier.</param>
    /// <param name="stepMs">The distance between steps in milliseconds; more than 0.</param>
    /// <param name="parameters">Per-request parameters; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the query. Checked between series and periodically within long ones.</param>
    /// <returns>A matrix; the caller disposes it.</returns>
    /// <exception cref="ArgumentException">The end is before the start, or the step is not positive.</exception>
    /// <exception cref="LimitExceededException">The query exceeded the limit on points per series, samples or memory.</exception>
    /// <remarks>Other exceptions are those of an instant query.</remarks>
    public QueryResult Range(
        string query, long startMs, long endMs, long stepMs, QueryParameters? parameters = null, CancellationToken cancellationToken = default)
    {
        if (stepMs <= 0)
        {
            throw new ArgumentException("zero or negative query resolution step widths are not accepted. Try a positive integer", nameof(stepMs));
        }

        if (endMs < startMs)
        {
            throw new ArgumentException("end timestamp must not be before start time", nameof(endMs));
        }

        return Range(query, new QueryTime(startMs), new QueryTime(endMs), new QueryTime(stepMs), parameters, cancellationToken);
    }

    /// <summary>Evaluates a query at every step of a range; times and step are not rounded to milliseconds. Otherwise like the other overload.</summary>
    /// <exception cref="ArgumentException">The end is before the start, or the step is shorter than 1 ms.</exception>
    public QueryResult Range(
        string query,
        DateTimeOffset start,
        DateTimeOffset end,
        TimeSpan step,
        QueryParameters? parameters = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(step, TimeSpan.FromMilliseconds(1));
        if (end < start)
        {
            throw new ArgumentException("end timestamp must not be before start time", nameof(end));
        }

        return Range(query, QueryTime.Of(start), QueryTime.Of(end), QueryTime.Of(step), parameters, cancellationToken);
    }

    /// <summary>Returns the checked syntax tree of a query.</summary>
    public Expression Parse(string query, TenantId tenant, CancellationToken cancellationToken) => _parsed.Get(query, tenant, cancellationToken);

    /// <summary>Evaluates a part of a query for its coordinator, under this engine's limits other than the timeout. The caller disposes the result.</summary>
    /// <param name="request">The part.</param>
    /// <param name="shards">The virtual shards to read; null for all series of the source.</param>
    /// <param name="parameters">The tenant, and how this node runs the part. The request sets its memory.</param>
    /// <param name="shared">The read point of all parts of the query; null to take one.</param>
    /// <param name="cancellationToken">Cancels the evaluation.</param>
    internal PartResult EvaluatePart(
        PartRequest request, ShardSet? shards, QueryParameters parameters, IReadPoint? shared, CancellationToken cancellationToken)
    {
        using IReadPoint? own = shared is null ? _source.TakeReadPoint(hidesLaterWrites: false) : null;
        _parsedParts ??= new ParsedQueries(QueryFeatures.Default, _options.Syntax);
        Expression query = _parsedParts.Get(request.QueryText, parameters.Tenant, cancellationToken);
        QueryMemory memory = MemoryOfParts(parameters.Tenant, request) ?? _options.Memory;
        parameters = parameters with { Memory = request.IsEarly ? ShareOfEarlyPart(memory) : memory };
        QueryContext context = NewContext(request.QueryText, request.QueryGrid, request.QueryEnd, request.IsRangeQuery, parameters, cancellationToken) with
        {
            Shards = shards,
            ReadPoint = shared ?? own,
            Features = request.Features,
            LookbackMs = request.LookbackMs,
            DefaultSubqueryStepMs = request.DefaultSubqueryStepMs,
            DetectsResets = request.DetectsResets,
            SendsLoneSeries = true,
            Thresholds = _options.Thresholds.ForPart(),
        };
        var result = new PartResult(context.Budget) { IsEarly = request.IsEarly };
        try
        {
            PartRun.Execute(context, query, request, result, _timeProvider);
            return result;
        }
        catch
        {
            result.Dispose();
            throw;
        }
        finally
        {
            context.Columns.Clear();
        }
    }

    private QueryResult Instant(string query, QueryTime at, QueryParameters? parameters, CancellationToken cancellationToken) =>
        Run(query, StepGrid.Single(at), at, isRangeQuery: false, parameters ?? QueryParameters.Default, cancellationToken);

    private QueryResult Range(string query, QueryTime start, QueryTime end, QueryTime step, QueryParameters? parameters, CancellationToken cancellationToken)
    {
        Int128 intervals = (end.ExactNs - start.ExactNs) / step.ExactNs;
        if (intervals >= _options.MaxPointsPerSeries)
        {
            throw new LimitExceededException(
                $"exceeded maximum resolution per timeseries: the range has {intervals + 1} points, " +
                "try decreasing the query resolution (?step=XX)",
                _options.MaxPointsPerSeries, nameof(QueryEngineOptions.MaxPointsPerSeries));
        }

        var grid = new StepGrid(start, step, (int)intervals + 1);
        return Run(query, grid, end, isRangeQuery: true, parameters ?? QueryParameters.Default, cancellationToken);
    }

    // A tenant's parts share one limit, so that they cannot take all the memory of this node.
    private QueryMemory? MemoryOfParts(TenantId tenant, PartRequest request) => request.MemoryShare is var (maxBytes, setting)
        ? LazyInitializer.EnsureInitialized(ref _memoryOfParts).AddOrUpdate(
            tenant, _ => _options.Memory.Share(maxBytes, setting), (_, share) => share.MaxBytes == maxBytes ? share : _options.Memory.Share(maxBytes, setting))
        : null;

    // All early parts of a query together take at most a quarter of its limit.
    private QueryMemory ShareOfEarlyPart(QueryMemory memory) =>
        memory.Share(Math.Max(1 << 20, Math.Min(memory.MaxBytes, _options.MaxBytesPerQuery) / (4 * RemoteRows.MaxEarlyParts)), memory.Setting);

    private QueryBudget NewBudget(QueryParameters parameters, CancellationToken stop) =>
        new(_options.MaxSamplesPerQuery, (parameters.Memory ?? _options.Memory).Open(_options.MaxBytesPerQuery), stop, parameters.GiveWay);

    private QueryContext NewContext(string query, StepGrid grid, QueryTime end, bool isRangeQuery, QueryParameters parameters, CancellationToken stop)
    {
        QueryBudget budget = NewBudget(parameters, stop);
        return new QueryContext
        {
            Source = _source,
            Tenant = parameters.Tenant,
            QueryText = query,
            Scope = parameters.Scope,
            QueryGrid = grid,
            QueryEnd = end,
            IsRangeQuery = isRangeQuery,
            Features = _options.Features,
            LookbackMs = (long)(parameters.Lookback ?? _options.Lookback).TotalMilliseconds,
            DefaultSubqueryStepMs = (long)_options.DefaultSubqueryStep.TotalMilliseconds,
            CancellationToken = stop,
            Budget = budget,
            Notes = ReadingNotes.OfQuery(parameters.AllowsPartial ?? _options.AllowPartialResults),
            MemoryShare = parameters.Memory,
            Progress = parameters.Progress,
            Columns = new ColumnPool(budget),
            Parallelism = _options.Parallelism,
            ScheduleWorker = parameters.CallHelper,
            Thresholds = _options.Thresholds,
        };
    }

    private QueryCaching? CachingOf(Expression expression, StepGrid grid, QueryParameters parameters, CancellationToken stop) =>
        _cache is not null && !parameters.BypassCache && _source.Changes is { } changes && QueryCaching.Suits(expression, grid)
            ? new QueryCaching(_cache, changes, expression, () => NewBudget(parameters, stop), _timeProvider)
            : null;

    private QueryResult Run(
        string query, StepGrid grid, QueryTime end, bool isRangeQuery, QueryParameters parameters, CancellationToken cancellationToken)
    {
        TimeSpan timeout = parameters.Timeout is { } requested && requested < _options.Timeout ? requested : _options.Timeout;
        using var deadline = new CancellationTokenSource(timeout, _timeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            Expression expression = parameters.IsRecurring
                ? _recurring.GetOrAdd(query, static (text, own) => own._parsed.Get(text, own.Tenant, own.Token), (_parsed, parameters.Tenant, either.Token))
                : _parsed.Get(query, parameters.Tenant, either.Token);
            if (parameters.Scope is not { } scope)
            {
                return Evaluate(query, expression);
            }

            string text = ScopedQuery.TextOf(query, expression, scope);
            Expression scoped = _parsed.Get(text, parameters.Tenant, either.Token);
            return Evaluate(text, scoped).Reword(annotation => ScopedQuery.Relocate(annotation, (text, scoped), (query, expression)));
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new QueryTimeoutException(timeout);
        }

        QueryResult Evaluate(string text, Expression expression)
        {
            _options.Reads?.Record(parameters.Tenant, expression);
            try
            {
                return Execute(expression, Context(text), parameters);
            }
            catch (TypeLabelsException)
            {
                return Execute(expression, Context(text) with { ExpectsTypeLabels = true }, parameters);
            }
        }

        QueryContext Context(string text) => NewContext(text, grid, end, isRangeQuery, parameters, either.Token);
    }

    // With shard groups it keeps a call to each open. The group that evaluates the only selector takes its own.
    private bool NeedsReadPoint(Expression expression) =>
        _source is not IRemoteParts || TreeWalk.SelfAndDescendants(expression).Count(node => node is VectorSelector) > 1;

    private QueryResult Execute(Expression expression, QueryContext context, QueryParameters parameters)
    {
        PlanRecorder? recorder = parameters.Explain == ExplainMode.None
            ? null
            : new PlanRecorder(parameters.Explain == ExplainMode.Measure ? _timeProvider : null);
        QueryResult? result = null;
        try
        {
            QueryCaching? caching = recorder is null ? CachingOf(expression, context.QueryGrid, parameters, context.CancellationToken) : null;
            using IReadPoint? point = NeedsReadPoint(expression) ? _source.TakeReadPoint(hidesLaterWrites: false) : null;
            context = context with { ReadPoint = point };
            result = caching is not null
                ? caching.Execute(context, parameters.Limit)
                : new QueryRun(context, recorder, parameters.Limit, _timeProvider).Execute(expression);
            context.ReportProgress();
            return result;
        }
        finally
        {
            while (context.UnreadParts is [var abandoned, ..])
            {
                abandoned.Dispose();
            }

            if (result is null)
            {
                context.Columns.Clear();
                context.Budget.Dispose();
            }
        }
    }
}
