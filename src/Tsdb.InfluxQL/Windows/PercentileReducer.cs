using System.Runtime.InteropServices;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Query.Numerics;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Windows;

/// <summary><c>percentile</c>, which selects a point. The points are kept without references, so that the garbage collector need not visit them.</summary>
internal sealed class PercentileReducer(ReducerSetup setup, double percent) : Reducer<List<PercentileReducer.Entry>>(setup)
{
    private readonly List<Origin> _origins = [];

    protected override void Add(ref List<Entry>? state, SourceSeries series, Run run)
    {
        Span<Entry> entries = Context.Extend(state ??= [], run.Length);
        bool areExact = run.Type == FieldType.Float64
            || (run.Type == FieldType.Signed64 && !run.Values.Bits.ContainsAnyExceptInRange(-OpaqueValue.WideInteger, OpaqueValue.WideInteger));
        int shared = areExact ? IndexOf(new Origin(series, run.Type, default)) : -1;
        for (int i = 0; i < entries.Length; i++)
        {
            entries[i] = areExact ? new Entry(run.TimesNs[i], run.NumberAt(i), shared) : EntryOf(series, run.TimesNs[i], run[i]);
        }
    }

    protected override void Emit(List<Entry> state, long startNs, List<Point> results)
    {
        double rank = Math.Floor((state.Count * percent / 100) + 0.5) - 1;
        if (rank < 0 || rank >= state.Count)
        {
            return;
        }

        // Floats find the value in linear time. Only the points that round to it need their exact order.
        ReadOnlySpan<Entry> entries = CollectionsMarshal.AsSpan(state);
        double[] numbers = new double[entries.Length];
        for (int i = 0; i < numbers.Length; i++)
        {
            numbers[i] = entries[i].Number;
        }

        RankSelection.Select(numbers, (int)rank);
        (double found, int below, List<Point> equal) = (numbers[(int)rank], 0, []);
        foreach (Entry entry in entries)
        {
            below += entry.Number < found ? 1 : 0;
            if (entry.Number == found && _origins[entry.Origin] is var (series, type, wide))
            {
                equal.Add(new Point(entry.TimeNs, wide.IsNull ? ValueOf(entry.Number, type) : wide, series));
            }
        }

        equal.Sort((a, b) => Operators.Compare(a.Value, b.Value) is not 0 and int order ? order : Point.ByTime(a, b));
        results.Add(equal[(int)rank - below]);
    }

    private static FieldValue ValueOf(double number, FieldType type) => FieldTypes.Cast(FieldValue.From(number), type);

    private Entry EntryOf(SourceSeries series, long timeNs, FieldValue value) => new(
        timeNs, value.AsDouble(), IndexOf(new Origin(series, value.Type, ValueOf(value.AsDouble(), value.Type) == value ? default : value)));

    private int IndexOf(Origin origin)
    {
        if (_origins.Count == 0 || _origins[^1] != origin)
        {
            Context.Add(_origins, origin);
        }

        return _origins.Count - 1;
    }

    /// <summary>A point, with the index of its origin.</summary>
    internal readonly record struct Entry(long TimeNs, double Number, int Origin);

    /// <summary>What successive points share. An integer that no float holds has an origin of its own, with its value.</summary>
    private readonly record struct Origin(SourceSeries Series, FieldType Type, FieldValue Wide);
}
