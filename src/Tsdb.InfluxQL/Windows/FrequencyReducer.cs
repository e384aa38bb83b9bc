using System.Runtime.InteropServices;
using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Windows;

/// <summary><c>distinct</c>, its count, and <c>mode</c>.</summary>
internal sealed class FrequencyReducer(ReducerSetup setup, string function) : Reducer<Dictionary<FieldValue, (Point First, long Count)>>(setup)
{
    private const int EntryBytes = 120; // with the slack of a growing table

    protected override bool KeepsOrder => true;

    protected override void Add(ref Dictionary<FieldValue, (Point First, long Count)>? state, SourceSeries series, Run run)
    {
        int known = (state ??= []).Count;
        for (int i = 0; i < run.Length; i++)
        {
            var point = new Point(run.TimesNs[i], run[i], series);
            ref (Point First, long Count) entry = ref CollectionsMarshal.GetValueRefOrAddDefault(state, point.Value, out bool exists);
            entry = (exists && Point.ByTime(entry.First, point) < 0 ? entry.First : point, entry.Count + 1);
        }

        if (state.Count > known)
        {
            Context.Budget.Take((long)(state.Count - known) * EntryBytes);
        }
    }

    protected override void Emit(Dictionary<FieldValue, (Point First, long Count)> state, long startNs, List<Point> results)
    {
        if (function == CallPlan.CountDistinct)
        {
            results.Add(new Point(startNs, FieldValue.From((long)state.Count)));
            return;
        }

        Comparer<FieldValue> byValue = Comparer<FieldValue>.Create(Operators.Compare);
        (Point First, long Count)[] values = [.. state.Values.OrderBy(entry => entry.First.TimeNs).ThenBy(entry => entry.First.Value, byValue)];
        if (function == "distinct")
        {
            results.AddRange(values.Select(entry => new Point(startNs, entry.First.Value)));
            return;
        }

        // Among the most frequent values the earliest wins. As in InfluxDB, it is the least if no value repeats, and true among Booleans.
        long most = values.Max(entry => entry.Count);
        FieldValue[] modes = [.. values.Where(entry => entry.Count == most).Select(entry => entry.First.Value)];
        results.Add(new Point(startNs, modes[0].Type == FieldType.Bool ? modes.Max(byValue) : most == 1 ? modes.Min(byValue) : modes[0]));
    }
}
