using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Kernels;
using Tsdb.Tables.Scanning;

namespace Tsdb.InfluxQL.Windows;

internal sealed class SumReducer(ReducerSetup setup) : Reducer<FieldValue>(setup)
{
    public static FieldValue Plus(FieldValue sum, FieldValue value) => sum.IsNull ? value : Operators.Apply(BinaryOperator.Add, sum, value);

    protected override void Add(ref FieldValue state, SourceSeries series, Run run)
    {
        if (run.Type == FieldType.Float64)
        {
            state = Plus(state, FieldValue.From(Vectorized.Sum(run.Values.Floats)));
        }
        else if (run.Type == FieldType.Signed64)
        {
            state = Plus(state, FieldValue.From(Vectorized.Sum(run.Values.Bits)));
        }
        else
        {
            for (int i = 0; i < run.Length; i++)
            {
                state = Plus(state, run[i]);
            }
        }
    }

    protected override void Add(ref FieldValue state, SourceSeries series, RunSummary run) => state = Plus(state, run.ValueOf(run.Statistics.Sum));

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
        if (run.Type == FieldType.Float64)
        {
            state.Sum += Vectorized.Sum(run.Values.Floats);
            return;
        }

        // As floats, so that integers do not wrap around.
        double sum = run.Type == FieldType.Signed64 ? Vectorized.SumAsFloats(run.Values.Bits) : 0;
        for (int i = 0; run.Type != FieldType.Signed64 && i < run.Length; i++)
        {
            sum += run.NumberAt(i);
        }

        state.Sum += sum;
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
            double value = run.NumberAt(i);
            double delta = value - state.Mean;
            state.Mean += delta / ++state.Count;
            state.Squares += delta * (value - state.Mean);
        }
    }

    protected override void Emit((double Mean, double Squares, long Count) state, long startNs, List<Point> results) =>
        results.Add(new Point(startNs, FieldValue.From(Math.Sqrt(state.Squares / (state.Count - 1)))));
}
