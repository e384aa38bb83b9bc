using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Kernels;
using Tsdb.Tables.Scanning;

namespace Tsdb.InfluxQL.Windows;

/// <summary><c>max</c> with the sign 1, and <c>min</c> with -1. The earliest point wins a tie.</summary>
internal sealed class ExtremeReducer(ReducerSetup setup, int sign) : Reducer<Point>(setup)
{
    /// <summary>Orders points from the best to the worst.</summary>
    public static int Rank(Point a, Point b, int sign) => sign * Operators.Compare(b.Value, a.Value) is not 0 and int order ? order : Point.ByTime(a, b);

    public static void Improve(ref Point best, SourceSeries series, Run run, int sign)
    {
        int index = 0;
        if (run.Type == FieldType.Float64)
        {
            index = Vectorized.IndexOfExtreme(run.Values.Floats, isMax: sign > 0);
        }
        else if (run.Type is FieldType.Signed64 or FieldType.Bool)
        {
            index = Vectorized.IndexOfExtreme(run.Values.Bits, isMax: sign > 0);
        }
        else
        {
            for (int i = 1; i < run.Length; i++)
            {
                index = sign * Operators.Compare(run[i], run[index]) > 0 ? i : index;
            }
        }

        Improve(ref best, new Point(run.TimesNs[index], run[index], series), sign);
    }

    public static void Improve(ref Point best, Point candidate, int sign)
    {
        if (best.Series is null || Rank(candidate, best, sign) < 0)
        {
            best = candidate;
        }
    }

    protected override void Add(ref Point state, SourceSeries series, Run run) => Improve(ref state, series, run, sign);

    protected override void Add(ref Point state, SourceSeries series, RunSummary run) => Improve(ref state, run.Extreme(series, sign), sign);

    protected override void Emit(Point state, long startNs, List<Point> results) => results.Add(state);
}

internal sealed class SpreadReducer(ReducerSetup setup) : Reducer<(Point Min, Point Max)>(setup)
{
    protected override void Add(ref (Point Min, Point Max) state, SourceSeries series, Run run)
    {
        ExtremeReducer.Improve(ref state.Min, series, run, sign: -1);
        ExtremeReducer.Improve(ref state.Max, series, run, sign: 1);
    }

    protected override void Add(ref (Point Min, Point Max) state, SourceSeries series, RunSummary run)
    {
        ExtremeReducer.Improve(ref state.Min, run.Extreme(series, -1), sign: -1);
        ExtremeReducer.Improve(ref state.Max, run.Extreme(series, 1), sign: 1);
    }

    protected override void Emit((Point Min, Point Max) state, long startNs, List<Point> results) =>
        results.Add(new Point(startNs, Operators.Apply(BinaryOperator.Subtract, state.Max.Value, state.Min.Value)));
}

/// <summary><c>first</c> and <c>last</c>. The greatest value wins a tie.</summary>
internal sealed class EdgeReducer(ReducerSetup setup, bool isLast) : Reducer<Point>(setup)
{
    protected override void Add(ref Point state, SourceSeries series, Run run)
    {
        int index = isLast ? run.Length - 1 : 0;
        var candidate = new Point(run.TimesNs[index], run[index], series);
        int order = isLast ? candidate.TimeNs.CompareTo(state.TimeNs) : state.TimeNs.CompareTo(candidate.TimeNs);
        if (state.Series is null || order > 0 || (order == 0 && ExtremeReducer.Rank(candidate, state, sign: 1) < 0))
        {
            Context.HoldText(candidate.Value, replaced: state.Value);
            state = candidate;
        }
    }

    protected override void Emit(Point state, long startNs, List<Point> results) => results.Add(state);
}
