using System.Runtime.InteropServices;
using Tsdb.Tables.Scanning;

namespace Tsdb.InfluxQL.Windows;

/// <summary><c>top</c> with the sign 1, and <c>bottom</c> with -1, without tags.</summary>
internal sealed class RankingReducer(ReducerSetup setup, int sign, long count) : Reducer<RankingReducer.Candidates>(setup)
{
    private const int Slack = 64;

    /// <summary>Adds the best points to the results, in time order.</summary>
    public static void EmitBest(List<Point> candidates, int sign, long count, List<Point> results)
    {
        Prune(candidates, sign, count);
        results.AddRange(candidates.OrderBy(point => point.TimeNs));
    }

    protected override void Add(ref Candidates state, SourceSeries series, Run run)
    {
        (List<Point> points, double bound) = state.Points is null ? new Candidates([], double.NegativeInfinity) : state;
        for (int i = 0; i < run.Length; i++)
        {
            if (sign * run.NumberAt(i) < bound)
            {
                continue;
            }

            Context.Add(points, new Point(run.TimesNs[i], run[i], series));
            if (points.Count > (2 * count) + Slack)
            {
                Prune(points, sign, count);
                bound = sign * points[^1].Value.AsDouble();
            }
        }

        state = new Candidates(points, bound);
    }

    protected override void Emit(Candidates state, long startNs, List<Point> results) => EmitBest(state.Points, sign, count, results);

    private static void Prune(List<Point> candidates, int sign, long count)
    {
        candidates.Sort((a, b) => ExtremeReducer.Rank(a, b, sign));
        CollectionsMarshal.SetCount(candidates, (int)Math.Min(count, candidates.Count));
    }

    /// <summary>The points that may be among the best. Enough of them reach the bound, times the sign, so a lesser point is not.</summary>
    internal readonly record struct Candidates(List<Point> Points, double Bound);
}

/// <summary><c>top</c> and <c>bottom</c> with tags: the best point of each combination of their values competes.</summary>
internal sealed class TagRankingReducer(ReducerSetup setup, int sign, long count, IReadOnlyList<string> tags) : Reducer<Dictionary<string, Point>>(setup)
{
    private const int EntryBytes = 100;

    private (SourceSeries? Series, string Key) _current;

    protected override void Add(ref Dictionary<string, Point>? state, SourceSeries series, Run run)
    {
        _current = series == _current.Series ? _current : (series, Grouping.KeyOf(series, tags));
        ref Point best = ref CollectionsMarshal.GetValueRefOrAddDefault(state ??= [], _current.Key, out bool exists);
        ExtremeReducer.Improve(ref best, series, run, sign);
        Context.Budget.Take(exists ? 0 : EntryBytes);
    }

    protected override void Emit(Dictionary<string, Point> state, long startNs, List<Point> results) =>
        RankingReducer.EmitBest([.. state.Values], sign, count, results);
}
