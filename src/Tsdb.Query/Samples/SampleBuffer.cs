using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Samples;

/// <summary>The samples of one series, decoded; reused from series to series. Not thread-safe; dispose it to return the arrays.</summary>
/// <param name="context">The query, whose budget is charged.</param>
internal sealed class SampleBuffer(QueryContext context) : IDisposable
{
    private const int InitialCapacity = 512;
    private const int BytesPerSample = sizeof(long) + sizeof(double);
    private long[] _timestampsNs = [];
    private double[] _values = [];
    private bool? _areSmallIntegers; // null until reported by the source or checked
    private int _charged; // capacity charged to the budget; the pooled arrays may be longer

    /// <summary>The number of samples.</summary>
    public int Count { get; private set; }

    /// <summary>What the only window needs. A run with a summary is then represented by two samples.</summary>
    public WindowNeeds Needs { get; set; }

    /// <summary>The number of samples that were left out because of <see cref="Needs"/>.</summary>
    public int Omitted { get; private set; }

    /// <summary>The samples' timestamps, strictly ascending.</summary>
    public ReadOnlySpan<long> TimestampsNs => _timestampsNs.AsSpan(0, Count);

    /// <summary>The samples' values.</summary>
    public ReadOnlySpan<double> Values => _values.AsSpan(0, Count);

    /// <summary>True if the values are already known to be <see cref="SmallIntegers"/>, without a scan.</summary>
    public bool AreKnownIntegers => _areSmallIntegers is true;

    /// <summary>True if the values are <see cref="SmallIntegers"/> and few enough that all their sums are exact.</summary>
    public bool HasExactSums => Count <= SmallIntegers.MaxSummands && (_areSmallIntegers ??= SmallIntegers.AreAll(Values));

    /// <summary>Identifies the timestamp column, so that work can be shared between series with equal timestamps.</summary>
    public TimestampColumnKey Key { get; } = new();

    /// <summary>Decodes every sample of a series.</summary>
    /// <param name="reader">The series' columns.</param>
    /// <param name="keepsStalenessMarkers">False to omit staleness markers, which range windows exclude.</param>
    /// <param name="mayOmit">False if histograms may replace some of the samples.</param>
    public void Load(IColumnReader reader, bool keepsStalenessMarkers, bool mayOmit = false)
    {
        Omitted = 0;
        Count = 0;
        _areSmallIntegers = true;
        int columns = 0;
        while (reader.MoveNext())
        {
            if (columns > 0)
            {
                context.Budget.ThrowIfStopped(); // the caller checks before each series
            }

            ref readonly ColumnRun run = ref reader.Current;
            if (run.Kind != SampleKind.Float)
            {
                throw new UnsupportedQueryException("The source returned non-float samples from its float reader.");
            }

            if (mayOmit && run.Summary is { } summary && Suffices(run, summary))
            {
                AddSummary(run, summary);
                Key.Truncate(columns++);
                Key.Add(0, 2); // no stored column has these timestamps
                continue;
            }

            // Series written together share timestamps, which are still in the buffer unless it was reallocated.
            bool hasTimestamps = !EnsureCapacity(Count + run.Count) && Key.Has(columns, run.TimestampColumnId, run.Count);
            reader.Read(_timestampsNs.AsSpan(Count, run.Count), _values.AsSpan(Count, run.Count), hasTimestamps);
            if (!hasTimestamps)
            {
                Key.Truncate(columns);
                Key.Add(run.TimestampColumnId, run.Count);
            }

            _areSmallIntegers = run.AreSmallIntegers ? _areSmallIntegers : null;
            columns++;
            Count += run.Count;
        }

        Key.Truncate(columns);
        context.Statistics.SamplesRead += Count + Omitted;
        if (!keepsStalenessMarkers && !AreKnownIntegers)
        {
            RemoveStalenessMarkers();
        }
    }

    /// <summary>Replaces the samples with a column's values, timestamped with its grid.</summary>
    public void Load(SeriesColumn column, StepGrid grid)
    {
        Count = 0;
        Key.Clear();
        _areSmallIntegers = null;
        EnsureCapacity(column.Steps);
        PresenceBitmap presence = column.Presence;
        ReadOnlySpan<double> values = column.Values;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            _timestampsNs[Count] = grid.TimeNs(step);
            _values[Count++] = values[step];
        }
    }

    /// <summary>Removes the samples at the given timestamps, which must be ascending.</summary>
    public void RemoveAt(ReadOnlySpan<long> timestampsNs)
    {
        int kept = 0;
        int next = 0;
        for (int i = 0; i < Count; i++)
        {
            while (next < timestampsNs.Length && timestampsNs[next] < _timestampsNs[i])
            {
                next++;
            }

            if (next == timestampsNs.Length || timestampsNs[next] != _timestampsNs[i])
            {
                _timestampsNs[kept] = _timestampsNs[i];
                _values[kept++] = _values[i];
            }
        }

        if (kept < Count)
        {
            Count = kept;
            Key.Clear(); // the remaining timestamps no longer match the stored column
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Count = 0;
        Key.Clear();
        Release();
        _timestampsNs = [];
        _values = [];
    }

    private bool Suffices(in ColumnRun run, ChunkSummary summary) =>
        Needs != WindowNeeds.All && !(Needs == WindowNeeds.EndsAndResets && summary.HasDecrease)
        && run.Count > 2 && Omitted < int.MaxValue / 2;

    private void AddSummary(in ColumnRun run, ChunkSummary summary)
    {
        EnsureCapacity(Count + 2);
        (_timestampsNs[Count], _timestampsNs[Count + 1]) = (run.MinTimeNs, run.MaxTimeNs);
        (_values[Count], _values[Count + 1]) =
            Needs == WindowNeeds.Extremes ? (summary.Statistics.Min, summary.Statistics.Max) : (summary.First, summary.Last);
        _areSmallIntegers = null;
        Count += 2;
        Omitted += run.Count - 2;
    }

    private void RemoveStalenessMarkers()
    {
        ReadOnlySpan<long> bits = System.Runtime.InteropServices.MemoryMarshal.Cast<double, long>(_values.AsSpan(0, Count));
        int kept = bits.IndexOf(unchecked((long)StalenessMarker.Bits));
        if (kept < 0)
        {
            return;
        }

        for (int i = kept + 1; i < Count; i++)
        {
            if (!StalenessMarker.Is(_values[i]))
            {
                _timestampsNs[kept] = _timestampsNs[i];
                _values[kept++] = _values[i];
            }
        }

        Count = kept;
        Key.Clear(); // the remaining timestamps no longer match the stored column
    }

    /// <summary>Ensures capacity. Returns true if the arrays were reallocated, which preserves only the current samples.</summary>
    private bool EnsureCapacity(int count)
    {
        if (count <= _values.Length)
        {
            return false;
        }

        int capacity = Math.Max(count, Math.Max(InitialCapacity, _values.Length * 2));
        context.Budget.Take(capacity, (long)capacity * BytesPerSample);
        long[] timestampsNs = LargeArrays.Rent<long>(capacity);
        double[] values = LargeArrays.Rent<double>(capacity);
        TimestampsNs.CopyTo(timestampsNs);
        Values.CopyTo(values);
        Release();
        _charged = capacity;
        _timestampsNs = timestampsNs;
        _values = values;
        return true;
    }

    private void Release()
    {
        if (_charged > 0)
        {
            LargeArrays.Return(_timestampsNs);
            LargeArrays.Return(_values);
            context.Budget.Give(_charged, (long)_charged * BytesPerSample);
            _charged = 0;
        }
    }
}
