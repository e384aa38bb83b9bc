using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Builds runs of a bounded length from single points, and passes them to a sink.</summary>
internal sealed class RunBuffer(RunSink sink)
{
    private const int Capacity = 128;

    private long[]? _timesNs;
    private FieldValue[]? _values;
    private int _count;

    /// <summary>Adds a point unless it is null. Returns false if the sink wants no more of the series.</summary>
    public bool Add(SourceSeries series, long timeNs, FieldValue value)
    {
        if (!value.IsNull)
        {
            (_timesNs ??= new long[Capacity])[_count] = timeNs;
            (_values ??= new FieldValue[Capacity])[_count++] = value;
        }

        return _count < Capacity || Flush(series);
    }

    /// <summary>Passes the pending points. Call it at the end of each series.</summary>
    public bool Flush(SourceSeries series)
    {
        int count = _count;
        _count = 0;
        return count == 0 || sink(series, new Run(_timesNs.AsSpan(0, count), _values.AsSpan(0, count)));
    }
}
