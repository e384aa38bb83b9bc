using System.Runtime.InteropServices;
using Tsdb.Model.Schema;
using Tsdb.Query.Numerics;
using Tsdb.Tables.Kernels;
using Tsdb.Tables.Scanning;

namespace Tsdb.InfluxQL.Windows;

internal sealed class MedianReducer(ReducerSetup setup) : Reducer<List<double>>(setup)
{
    protected override void Add(ref List<double>? state, SourceSeries series, Run run)
    {
        Span<double> numbers = Context.Extend(state ??= [], run.Length);
        if (run.Type == FieldType.Float64)
        {
            run.Values.Floats.CopyTo(numbers);
            return;
        }

        for (int i = 0; i < numbers.Length; i++)
        {
            numbers[i] = run.NumberAt(i);
        }
    }

    protected override void Emit(List<double> state, long startNs, List<Point> results)
    {
        int middle = state.Count / 2;
        Span<double> numbers = CollectionsMarshal.AsSpan(state);
        RankSelection.Select(numbers, middle);
        double upper = numbers[middle];
        double lower = numbers.Length % 2 == 1 ? upper : numbers[Vectorized.IndexOfExtreme(numbers[..middle], isMax: true)];
        results.Add(new Point(startNs, FieldValue.From(lower == upper ? lower : lower + ((upper - lower) / 2))));
    }
}
