using Tsdb.InfluxQL.Scanning;

namespace Tsdb.InfluxQL.Windows;

/// <summary>Returns the points of each window in time order, as the input of <c>integral</c> and of transformations.</summary>
internal sealed class CollectingReducer(ReducerSetup setup) : Reducer<List<Point>>(setup)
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
