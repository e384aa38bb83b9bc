using System.Runtime.InteropServices;
using Tsdb.InfluxQL.Scanning;
using Tsdb.Model.Schema;
using Tsdb.Query.Numerics;

namespace Tsdb.InfluxQL.Windows;

internal sealed class MedianReducer(ReducerSetup setup) : Reducer<List<double>>(setup)
{
    protected override void Add(ref List<double>? state, SourceSeries series, Run run)
    {
        Span<double> numbers = Context.Extend(state ??= [], run.Length);
        for (int i = 0; i < numbers.Length; i++)
        {
            numbers[i] = run.IsPlain ? run.Numbers[i] : run[i].AsDouble();
        }
    }

    protected override void Emit(List<double> state, long startNs, List<Point> results)
    {
        int middle = state.Count / 2;
        RankSelection.Select(CollectionsMarshal.AsSpan(state), middle);
        (double lower, double upper) = (state.Count % 2 == 1 ? state[middle] : state.Take(middle).Max(), state[middle]);
        results.Add(new Point(startNs, FieldValue.From(lower == upper ? lower : lower + ((upper - lower) / 2))));
    }
}
