using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Planning;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Caching;

/// <summary>
/// One range query that takes its longest valid run of steps from the cache and evaluates the steps before and after it. Whenever that might differ from
/// evaluating all steps, it evaluates all steps. See docs/decisions/0057-result-cache.md.
/// </summary>
/// <param name="caching">The cache and the source's changes.</param>
/// <param name="query">The query or subquery; its steps are whole milliseconds.</param>
/// <param name="key">Its key.</param>
/// <param name="limit">The maximum number of series to return; 0 for no limit.</param>
internal sealed class CachedRun(QueryCaching caching, QueryContext query, CacheKey key, int limit)
{
    private const int MinSamplesRead = 2_000; // fewer are evaluated as fast as a cached result is spliced
    private const int MinEvaluatedSteps = 2; // of a refresh: the new step, and the one that it overlaps
    private const int RenewalShare = 32; // an entry is copied again at the latest when it lacks this fraction of the steps
    private const int MaxAttempts = 2;

    private readonly ResultCache _cache = caching.Cache;
    private readonly ISourceChanges _changes = caching.Changes;
    private readonly StepGrid _grid = query.QueryGrid;

    /// <summary>Returns the result of the query.</summary>
    public QueryResult Execute(Expression expression)
    {
        CachedResult? cached = _cache.Find(key);
        if (cached is not null && TryReuse(cached, expression) is { } spliced)
        {
            Count(isHit: true);
            return spliced;
        }

        QueryResult result = caching.Evaluate(query, expression, limit);
        bool isLarge = query.Statistics.SamplesRead >= MinSamplesRead;
        if (isLarge)
        {
            Count(isHit: false);
        }

        bool isStored = isLarge && IsRepeatable && StepReach.Of(expression, query) is { } reach && TryStore(result, reach);
        if (!isStored && cached is not null)
        {
            _cache.Remove(key);
        }

        return result;
    }

    // Notes report missing or substituted samples, and ties are broken by the order of series. Both depend on the whole range.
    private bool IsRepeatable => !query.Statistics.HasBrokenTies && query.Notes.Warnings.Count + query.Notes.Infos.Count == 0;

    // The statistics count queries.
    private void Count(bool isHit)
    {
        if (key.Subquery is null)
        {
            _cache.Count(isHit);
        }
    }

    private QueryResult? TryReuse(CachedResult cached, Expression expression)
    {
        try
        {
            return CachedResult.IsInRange(_grid, cached.Reach) ? ReuseValidSteps(cached, expression) : null;
        }
        catch (QueryExecutionException)
        {
            return null; // the full evaluation fails too, but its message may name other series
        }
    }

    private QueryResult? ReuseValidSteps(CachedResult cached, Expression expression)
    {
        int expired = cached.StepsThatRead(new TimeRange(long.MinValue, _changes.RetentionHorizonNs(query.Tenant)), _grid).End;
        if (expired > 0 && query.Source.Rollups is not null)
        {
            return null; // rollups that replace expired samples are chosen for the whole range
        }

        // The entry may be from a later query, which saw a deletion that this one does not.
        long mark = Math.Min(cached.Mark, caching.Mark);
        (int First, int End) valid = cached.ValidSteps(_grid, expired, _changes.Since(mark));
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            // Evaluation overlaps the valid run by a step, so that it also reads the samples between two windows. Annotations must be raised again.
            int first = valid.First == 0 ? 0 : valid.First + 1;
            int end = valid.End == _grid.Count && cached.Annotations.Length == 0 ? valid.End : Math.Min(valid.End, _grid.Count - 1) - 1;
            if (end <= first)
            {
                return null;
            }

            (AnnotationCollector ofHead, AnnotationCollector ofTail) = (new(), new());
            using QueryResult? head = Evaluate(expression, 0, first, ofHead);
            using QueryResult? tail = Evaluate(expression, end, _grid.Count, ofTail);
            if (!IsRepeatable || !HaveSameAnnotations(cached, head, tail) || (query.Statistics.HasReadHistograms && StepReach.Of(expression, query) is null))
            {
                return null;
            }

            // The evaluated steps may reflect a concurrent change. The cached ones must not be older than that.
            valid = cached.ValidSteps(_grid, expired, _changes.Since(mark));
            if (valid.First <= first && end <= valid.End)
            {
                query.Annotations.MoveFrom(ofTail.IsEmpty ? ofHead : ofTail);
                return Splice(cached, first, end, head, tail);
            }
        }

        return null;
    }

    // It is unknown which cached steps raised an annotation, so the evaluated steps must raise it too. Order and positions are only known if all agree.
    private static bool HaveSameAnnotations(CachedResult cached, QueryResult? head, QueryResult? tail)
    {
        string[] ofHead = head is null ? [] : CachedResult.AnnotationsOf(head);
        string[] ofTail = tail is null ? [] : CachedResult.AnnotationsOf(tail);
        string[] raised = ofTail.Length > 0 ? ofTail : ofHead;
        return (ofHead.Length == 0 || ofHead.SequenceEqual(raised)) && (cached.Annotations.Length == 0 || cached.Annotations.SequenceEqual(raised));
    }

    private QueryResult? Evaluate(Expression expression, int first, int end, AnnotationCollector annotations)
    {
        if (first == end)
        {
            return null;
        }

        var grid = new StepGrid(_grid.Time(first), _grid.Step, end - first);
        return caching.OnSteps(query with { Annotations = annotations }, grid, part => caching.Evaluate(part, expression, limit: 0));
    }

    private QueryResult Splice(CachedResult cached, int first, int end, QueryResult? head, QueryResult? tail)
    {
        var splicer = new StepSplicer(query);
        splicer.Add(SeriesOf(head), from: 0, to: 0, first);
        splicer.Add(cached.Series, (int)(cached.IndexOf(_grid) + first), first, end - first);
        splicer.Add(SeriesOf(tail), from: 0, end, _grid.Count - end);
        QueryResult result = new QueryRun(query, recorder: null, limit, caching.Time).Result(QueryResultKind.Matrix, splicer.Join(), splicer.Columns);
        query.Statistics.HasCachedSteps = true;

        // The old entry stays, with its old mark, until evaluating the steps that it lacks costs about as much as a copy.
        int lacking = _grid.Count - (end - first) - MinEvaluatedSteps;
        if (lacking > _grid.Count / RenewalShare || query.Statistics.SamplesRead > (long)_grid.Count * result.Series.Count)
        {
            _ = TryStore(result, cached.Reach);
        }

        return result;
    }

    private static (LabelSet, KeptColumn)[] SeriesOf(QueryResult? part) => part is null ? [] : [.. part.Series.Select(static one => (one.Labels, one.Column))];

    private bool TryStore(QueryResult result, StepReach reach)
    {
        long sizeBytes = CachedResult.BytesOf(result, query.QueryText);
        if (result.IsTruncated || sizeBytes > _cache.MaxEntryBytes || !CachedResult.IsInRange(_grid, reach))
        {
            return false;
        }

        _cache.Set(key, new CachedResult(result, _grid, reach, caching.Mark), sizeBytes);
        return true;
    }
}
