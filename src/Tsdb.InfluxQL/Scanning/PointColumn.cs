using Tsdb.Model.Schema;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>The collected points of one variable in one series. They stay floats while all runs are plain.</summary>
internal sealed class PointColumn(StatementContext context)
{
    private const int ColumnBytes = 150;
    private const int BytesPerNumber = sizeof(long) + sizeof(double);
    private const int BytesPerValue = BytesPerNumber + sizeof(long);

    // The cost of the series themselves does not shrink with a slice, so it may always have several points of each.
    private const int AllowedBytes = 32 * BytesPerNumber;

    private long[] _timesNs = [];
    private double[] _numbers = [];
    private FieldValue[]? _values; // replaces _numbers
    private FieldType _plainType;
    private bool _isUnsorted;
    private (long Samples, long Bytes) _held;

    public int Count { get; private set; }

    /// <summary>The type that <see cref="Numbers"/> stand for; none if the points are not plain.</summary>
    public FieldType PlainType => _values is null ? _plainType : FieldType.None;

    /// <summary>The values of a plain column that <see cref="Align"/> has returned.</summary>
    public double[] Numbers => _numbers;

    /// <summary>The points in time order.</summary>
    public Run Points
    {
        get
        {
            Sort();
            return _values is null
                ? new Run(_timesNs.AsSpan(0, Count), _numbers.AsSpan(0, Count), _plainType)
                : new Run(_timesNs.AsSpan(0, Count), _values.AsSpan(0, Count));
        }
    }

    /// <summary>Returns a value of a column that <see cref="Align"/> has returned.</summary>
    public FieldValue this[int row] => _values is { } values ? values[row] : Run.ValueOf(_numbers[row], _plainType);

    /// <summary>Returns a sink that collects the points of each series as one of its columns.</summary>
    public static RunSink Collector(Dictionary<SourceSeries, PointColumn?[]> columns, int index, int count, StatementContext context) => (series, run) =>
    {
        if (!columns.TryGetValue(series, out PointColumn?[]? own))
        {
            context.Budget.Take(ColumnBytes * (long)count);
            context.Allowance?.MaxBytes += AllowedBytes * (long)count;
            columns.Add(series, own = new PointColumn?[count]);
        }

        (own[index] ??= new PointColumn(context)).Add(run);
        return true;
    };

    /// <summary>Gives columns the same times, with nulls for their missing points, and returns the times. At least one column must exist.</summary>
    public static ReadOnlyMemory<long> Align(PointColumn?[] columns)
    {
        PointColumn longest = columns.MaxBy(column => column?.Count ?? -1)!;
        longest.Sort();
        (long[] timesNs, int count) = (longest._timesNs, longest.Count);
        foreach (PointColumn? column in columns)
        {
            if (column is not null && column != longest && !column.Points.TimesNs.SequenceEqual(timesNs.AsSpan(0, count)))
            {
                (timesNs, count) = Union(timesNs.AsSpan(0, count), column.Points.TimesNs);
            }
        }

        foreach (PointColumn? column in columns)
        {
            if (column?.Count < count)
            {
                column.Spread(timesNs, count);
            }
        }

        return timesNs.AsMemory(0, count);
    }

    public void Add(Run run)
    {
        if (_values is null && (!run.IsPlain || (Count > 0 && run.PlainType != _plainType)))
        {
            Hold(0, (long)sizeof(long) * _timesNs.Length);
            var values = new FieldValue[_timesNs.Length];
            for (int i = 0; i < Count; i++)
            {
                values[i] = this[i];
            }

            (_values, _numbers) = (values, []);
        }

        Reserve(Count + run.Length);
        (_plainType, _isUnsorted) = (run.PlainType, _isUnsorted || (Count > 0 && run.TimesNs[0] < _timesNs[Count - 1]));
        run.TimesNs.CopyTo(_timesNs.AsSpan(Count));
        if (_values is null)
        {
            run.Numbers.CopyTo(_numbers.AsSpan(Count));
        }

        for (int i = 0; _values is not null && i < run.Length; i++)
        {
            _values[Count + i] = run[i];
        }

        Count += run.Length;
    }

    /// <summary>Releases its memory. It must not be used afterward.</summary>
    public void Release() => context.Give(_held.Samples, _held.Bytes);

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

    private void Hold(long samples, long bytes)
    {
        context.Take(samples, bytes);
        _held = (_held.Samples + samples, _held.Bytes + bytes);
    }

    private void Reserve(int count)
    {
        if (count > _timesNs.Length)
        {
            int capacity = Math.Max(count, 2 * Count);
            Hold(capacity - _timesNs.Length, (long)(capacity - _timesNs.Length) * (_values is null ? BytesPerNumber : BytesPerValue));
            Array.Resize(ref _timesNs, capacity);
            if (_values is null)
            {
                Array.Resize(ref _numbers, capacity);
            }
            else
            {
                Array.Resize(ref _values, capacity);
            }
        }
    }

    private void Spread(long[] timesNs, int count)
    {
        Hold(count, (long)count * BytesPerValue);
        var values = new FieldValue[count];
        for (int i = 0, row = 0; i < Count; i++)
        {
            row += timesNs.AsSpan(row).IndexOf(_timesNs[i]);
            values[row] = this[i];
        }

        (_timesNs, _values, _numbers, Count) = (timesNs, values, [], count);
    }

    // A search from the end delivers later runs first.
    private void Sort()
    {
        if (_isUnsorted)
        {
            if (_values is null)
            {
                Array.Sort(_timesNs, _numbers, 0, Count);
            }
            else
            {
                Array.Sort(_timesNs, _values, 0, Count);
            }

            _isUnsorted = false;
        }
    }
}
