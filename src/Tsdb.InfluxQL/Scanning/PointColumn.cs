using Tsdb.InfluxQL.Storage;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>The collected points of one variable in one series.</summary>
internal sealed class PointColumn(StatementContext context)
{
    private const int ColumnBytes = 100;

    private long[] _timesNs = [];
    private FieldValue[] _values = [];
    private bool _isUnsorted;

    public int Count { get; private set; }

    public ReadOnlySpan<long> TimesNs => Sorted()._timesNs.AsSpan(0, Count);

    /// <summary>The values, in the order of <see cref="TimesNs"/>. The array may be longer.</summary>
    public FieldValue[] Values => Sorted()._values;

    /// <summary>Returns a sink that collects the points of each series as one of its columns.</summary>
    public static RunSink Collector(Dictionary<SourceSeries, PointColumn?[]> columns, int index, int count, StatementContext context) => (series, run) =>
    {
        if (!columns.TryGetValue(series, out PointColumn?[]? own))
        {
            context.Budget.Take(ColumnBytes * (long)count);
            columns.Add(series, own = new PointColumn?[count]);
        }

        (own[index] ??= new PointColumn(context)).Add(run);
        return true;
    };

    /// <summary>Aligns columns by time. A missing column or point is null. The result may share arrays with the columns.</summary>
    public static Frame Join(PointColumn?[] columns, StatementContext context)
    {
        PointColumn longest = columns.OfType<PointColumn>().MaxBy(column => column.Count)!.Sorted();
        (long[] timesNs, int count) = (longest._timesNs, longest.Count);
        foreach (PointColumn? column in columns)
        {
            if (column is not null && !column.TimesNs.SequenceEqual(timesNs.AsSpan(0, count)))
            {
                (timesNs, count) = Union(timesNs.AsSpan(0, count), column.TimesNs);
            }
        }

        var frame = new Frame(timesNs, new FieldValue[columns.Length][], count);
        for (int i = 0; i < columns.Length; i++)
        {
            frame.Columns[i] = columns[i]?.Count == count ? columns[i]!.Values : Spread(columns[i], timesNs.AsSpan(0, count), context);
        }

        return frame;
    }

    public void Add(Run run)
    {
        if (Count + run.Length > _values.Length)
        {
            int capacity = Math.Max(Count + run.Length, 2 * Count);
            context.Hold(capacity - _values.Length, sizeof(long));
            Array.Resize(ref _timesNs, capacity);
            Array.Resize(ref _values, capacity);
        }

        _isUnsorted |= Count > 0 && run.TimesNs[0] < _timesNs[Count - 1];
        run.TimesNs.CopyTo(_timesNs.AsSpan(Count));
        for (int i = 0; i < run.Length; i++)
        {
            _values[Count + i] = run[i];
        }

        Count += run.Length;
    }

    /// <summary>Removes the points but keeps the memory.</summary>
    public void Clear() => (Count, _isUnsorted) = (0, false);

    private static (long[] TimesNs, int Count) Union(ReadOnlySpan<long> a, ReadOnlySpan<long> b)
    {
        long[] union = new long[a.Length + b.Length];
        int count = 0;
        while (!a.IsEmpty || !b.IsEmpty)
        {
            long next = union[count++] = b.IsEmpty || (!a.IsEmpty && a[0] < b[0]) ? a[0] : b[0];
            a = a.StartsWith(next) ? a[1..] : a;
            b = b.StartsWith(next) ? b[1..] : b;
        }

        return (union, count);
    }

    private static FieldValue[] Spread(PointColumn? column, ReadOnlySpan<long> timesNs, StatementContext context)
    {
        context.Hold(timesNs.Length);
        var values = new FieldValue[timesNs.Length];
        for (int i = 0, row = 0; i < column?.Count; i++)
        {
            row += timesNs[row..].IndexOf(column._timesNs[i]);
            values[row] = column._values[i];
        }

        return values;
    }

    // A search from the end delivers later runs first.
    private PointColumn Sorted()
    {
        if (_isUnsorted)
        {
            Array.Sort(_timesNs, _values, 0, Count);
            _isUnsorted = false;
        }

        return this;
    }
}
