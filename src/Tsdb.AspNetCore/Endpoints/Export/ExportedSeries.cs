using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Reads series in batches of one output line, so that memory use depends on neither their length nor their number. Not thread-safe.</summary>
/// <param name="maxSamples">The batch size; at least 1.</param>
/// <param name="withMarkers">Whether staleness markers are included.</param>
internal sealed class ExportedSeries(int maxSamples, bool withMarkers)
{
    private long[] _timestampsNs = new long[1024];
    private double[] _values = new double[1024];
    private int _start;
    private int _end;

    /// <summary>The timestamps of the current batch.</summary>
    public ReadOnlySpan<long> TimestampsNs => _timestampsNs.AsSpan(_start, Math.Min(_end - _start, maxSamples));

    /// <summary>The values of the current batch.</summary>
    public ReadOnlySpan<double> Values => _values.AsSpan(_start, TimestampsNs.Length);

    /// <summary>Starts a new series.</summary>
    public void Begin() => _start = _end = 0;

    /// <summary>Reads the next batch of the series; false at its end.</summary>
    /// <param name="columns">The series' reader, positioned where the previous call left it.</param>
    public bool MoveNext(IColumnReader columns)
    {
        _start += TimestampsNs.Length;
        while (_end - _start < maxSamples && columns.MoveNext())
        {
            Read(columns);
        }

        return _end > _start;
    }

    private void Read(IColumnReader columns)
    {
        int count = columns.Current.Count;
        if (_start > 0)
        {
            _timestampsNs.AsSpan(_start, _end - _start).CopyTo(_timestampsNs);
            _values.AsSpan(_start, _end - _start).CopyTo(_values);
            (_start, _end) = (0, _end - _start);
        }

        if (_timestampsNs.Length - _end < count)
        {
            int capacity = Math.Max(_end + count, 2 * _timestampsNs.Length);
            Array.Resize(ref _timestampsNs, capacity);
            Array.Resize(ref _values, capacity);
        }

        columns.Read(_timestampsNs.AsSpan(_end, count), _values.AsSpan(_end, count));
        _end += count;
        if (!withMarkers && MemoryMarshal.Cast<double, ulong>(_values.AsSpan(_end - count, count)).Contains(StalenessMarker.Bits))
        {
            DropMarkers(_end - count);
        }
    }

    private void DropMarkers(int from)
    {
        int kept = from;
        for (int i = from; i < _end; i++)
        {
            if (!StalenessMarker.Is(_values[i]))
            {
                (_timestampsNs[kept], _values[kept]) = (_timestampsNs[i], _values[i]);
                kept++;
            }
        }

        _end = kept;
    }
}
