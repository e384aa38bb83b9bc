using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Windows;

internal sealed class SumReducer(ReducerSetup setup) : Reducer<FieldValue>(setup)
{
    public static FieldValue Plus(FieldValue sum, FieldValue value) => sum.IsNull ? value : Operators.Apply(BinaryOperator.Add, sum, value);

    protected override void Add(ref FieldValue state, SourceSeries series, Run run)
    {
        if (run.PlainType == FieldType.Float64)
        {
            state = Plus(state, FieldValue.From(Run.Sum(run.Numbers)));
        }
        else if (run.PlainType == FieldType.Signed64)
        {
            long sum = 0;
            foreach (double number in run.Numbers)
            {
                sum = unchecked(sum + (long)number);
            }

            state = Plus(state, FieldValue.From(sum));
        }
        else
        {
            for (int i = 0; i < run.Length; i++)
            {
                state = Plus(state, run[i]);
            }
        }
    }

    protected override void Add(ref FieldValue state, SourceSeries series, RunSummary run) => state = Plus(state, Run.ValueOf(run.Statistics.Sum, run.Type));

    protected override void Emit(FieldValue state, long startNs, List<Point> results) => results.Add(new Point(startNs, state));
}

internal sealed class CountReducer(ReducerSetup setup) : Reducer<long>(setup)
{
    protected override void Add(ref long state, SourceSeries series, Run run) => state += run.Length;

    protected override void Add(ref long state, SourceSeries series, RunSummary run) => state += run.Count;

    protected override void Emit(long state, long startNs, List<Point> results) => results.Add(new Point(startNs, FieldValue.From(state)));
}

internal sealed class MeanReducer(ReducerSetup setup) : Reducer<(double Sum, long Count)>(setup)
{
    protected override void Add(ref (double Sum, long Count) state, SourceSeries series, Run run)
    {
        state.Count += run.Length;
        state.Sum += Run.Sum(run.Numbers);
        for (int i = 0; !run.IsPlain && i < run.Length; i++)
        {
            state.Sum += run[i].AsDouble();
        }
    }

    protected override void Add(ref (double Sum, long Count) state, SourceSeries series, RunSummary run) =>
        state = (state.Sum + run.Statistics.Sum, state.Count + run.Count);

    protected override void Emit((double Sum, long Count) state, long startNs, List<Point> results) =>
        results.Add(new Point(startNs, FieldValue.From(state.Sum / state.Count)));
}

/// <summary>The sample standard deviation, by Welford's method. It is NaN for one point, which becomes a null that is not filled.</summary>
internal sealed class DeviationReducer(ReducerSetup setup) : Reducer<(double Mean, double Squares, long Count)>(setup)
{
    protected override void Add(ref (double Mean, double Squares, long Count) state, SourceSeries series, Run run)
    {
        for (int i = 0; i < run.Length; i++)
        {
            double value = run.IsPlain ? run.Numbers[i] : run[i].AsDouble();
            double delta = value - state.Mean;
            state.Mean += delta / ++state.Count;
            state.Squares += delta * (value - state.Mean);
        }
    }

    protected override void Emit((double Mean, double Squares, long Count) state, long startNs, List<Point> results) =>
        results.Add(new Point(startNs, FieldValue.From(Math.Sqrt(state.Squares / (state.Count - 1)))));
}
