using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Query.Numerics;

namespace Tsdb.InfluxQL.Windows;

/// <summary>Keeps the points of each window. By itself it returns them in time order, as the input of <c>integral</c> and of transformations.</summary>
internal class CollectingReducer(ReducerSetup setup) : Reducer<List<Point>>(setup)
{
    protected override void Add(ref List<Point>? state, SourceSeries series, Run run)
    {
        state ??= [];
        for (int i = 0; i < run.Length; i++)
        {
            Context.Add(state, new Point(run.TimesNs[i], run[i], series));
        }
    }

    protected override void Emit(List<Point> state, long startNs, List<Point> results)
    {
        if (state.Exists(point => point.Series != state[0].Series))
        {
            state.Sort(Point.ByTime);
        }

        Context.Hold(state.Count, extraBytesEach: 2 * sizeof(long));
        results.AddRange(state);
    }
}

internal sealed class MedianReducer(ReducerSetup setup) : CollectingReducer(setup)
{
    protected override void Emit(List<Point> state, long startNs, List<Point> results)
    {
        double[] numbers = [.. state.Select(point => point.Value.AsDouble())];
        int middle = numbers.Length / 2;
        RankSelection.Select(numbers, middle);
        double lower = numbers.Length % 2 == 1 ? numbers[middle] : numbers.Take(middle).Max();
        results.Add(new Point(startNs, FieldValue.From(lower == numbers[middle] ? lower : lower + ((numbers[middle] - lower) / 2))));
    }
}

internal sealed class PercentileReducer(ReducerSetup setup, double percent) : CollectingReducer(setup)
{
    protected override void Emit(List<Point> state, long startNs, List<Point> results)
    {
        double rank = Math.Floor((state.Count * percent / 100) + 0.5) - 1;
        if (rank < 0 || rank >= state.Count)
        {
            return;
        }

        // Floats find the value in linear time. Only the points that round to it need their exact order.
        double[] numbers = [.. state.Select(point => point.Value.AsDouble())];
        RankSelection.Select(numbers, (int)rank);
        double found = numbers[(int)rank];
        List<Point> equal = state.FindAll(point => point.Value.AsDouble() == found);
        equal.Sort((a, b) => Operators.Compare(a.Value, b.Value) is not 0 and int order ? order : Point.ByTime(a, b));
        results.Add(equal[(int)rank - numbers.Count(number => number < found)]);
    }
}
