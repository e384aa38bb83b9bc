using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Replication;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Reads the earliest stored samples of an owed range into a batch. It holds no cursor between calls. Not thread-safe.</summary>
internal sealed class SliceReader(ForwardedData data)
{
    private const long FirstWindowNs = 60 * Timestamps.NsPerSecond;
    private const int MinSamplesPerSeries = 4; // each slice selects all series again

    private Dictionary<(LabelSet Labels, bool IsTyped), ForwardedSeries> _known = []; // those of the last slice, with their layouts
    private long _windowNs = FirstWindowNs; // a guess that bounds the blocks to select from
    private long[] _timesNs = [];
    private double[] _values = [];
    private long _endNs;
    private long _truncatesAtBytes;

    public ForwardBatch Batch { get; } = new(data);

    /// <summary>Fills <see cref="Batch"/>, and returns the start of the range whose samples it has all.</summary>
    /// <param name="owed">The range.</param>
    /// <param name="sizeBytes">The wanted size of the batch.</param>
    /// <param name="notes">Receives warnings of corrupt samples.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public TimeRange Read(CoveredRange owed, long sizeBytes, ReadingNotes notes, CancellationToken cancellationToken)
    {
        Batch.Clear();
        Batch.MaxBytes = Math.Max(sizeBytes, (long)_known.Count * MinSamplesPerSeries * ForwardedSample.TextBytes);
        _truncatesAtBytes = 2 * Batch.MaxBytes;
        long startNs = owed.Range.MinTimeNs;
        _endNs = Math.Min(owed.Range.MaxTimeNs, Timestamps.AddSaturating(startNs, _windowNs - 1));
        using (IReadPoint? point = data.Tenant.Series.TakeReadPoint())
        {
            var selection = new SeriesSelection(owed.Series.Matchers, new TimeRange(startNs, _endNs)) { AsWritten = true, ReadPoint = point, Notes = notes };
            var seen = new Dictionary<(LabelSet, bool), ForwardedSeries>(_known.Count);
            Read(selection, isTyped: false, seen, cancellationToken);
            Read(selection, isTyped: true, seen, cancellationToken);
            _known = seen;
        }

        if (Batch.IsEmpty)
        {
            return _endNs == owed.Range.MaxTimeNs
                ? owed.Range
                : data.GapAtStart(owed with { Range = owed.Range with { MinTimeNs = _endNs + 1 } }, cancellationToken) with { MinTimeNs = startNs };
        }

        _endNs = Batch.SizeBytes > Batch.MaxBytes ? Batch.Truncate(Batch.MaxBytes) : _endNs;
        if (_endNs < owed.Range.MaxTimeNs)
        {
            double growth = Math.Min(8, 0.9 * Batch.MaxBytes / Batch.SizeBytes);
            _windowNs = (long)Math.Clamp((_endNs - startNs + 1) * growth, Timestamps.NsPerMillisecond, long.MaxValue / 2);
        }

        return new TimeRange(startNs, _endNs);
    }

    /// <summary>Frees what a backlog needed.</summary>
    public void Reset()
    {
        Batch.Clear();
        (_known, _windowNs) = (_known.Count > 0 ? [] : _known, FirstWindowNs);
    }

    private void Read(SeriesSelection selection, bool isTyped, Dictionary<(LabelSet, bool), ForwardedSeries> seen, CancellationToken cancellationToken)
    {
        using ISeriesCursor cursor = (isTyped ? data.Tenant.TypedSeries : data.Tenant.Series).Select(selection, cancellationToken);
        while (cursor.MoveNext())
        {
            if (data.Includes(cursor.Labels))
            {
                (LabelSet Labels, bool) key = (LabelSet.FromTrusted(cursor.Labels), isTyped);
                ForwardedSeries series = seen[key] = _known.GetValueOrDefault(key) ?? new ForwardedSeries(key.Labels, isTyped);
                ReadFloats(series, cursor.Columns);
                IHistogramReader? opaque = cursor.MayHaveHistograms ? cursor.Histograms : null;
                while (opaque?.MoveNext() == true && opaque.TimestampNs <= _endNs)
                {
                    Batch.Add(series, opaque.TimestampNs, opaque.Encoded);
                    LimitSize();
                }
            }
        }
    }

    private void ReadFloats(ForwardedSeries series, IColumnReader columns)
    {
        while (columns.MoveNext())
        {
            int count = columns.Current.Count;
            if (_values.Length < count)
            {
                (_timesNs, _values) = (new long[count], new double[count]);
            }

            columns.Read(_timesNs, _values);
            for (int i = 0; i < count; i++)
            {
                if (_timesNs[i] > _endNs)
                {
                    return;
                }

                Batch.Add(series, _timesNs[i], _values[i]);
            }

            LimitSize();
        }
    }

    // The window was too wide, so the slice ends earlier.
    private void LimitSize()
    {
        if (Batch.SizeBytes > _truncatesAtBytes)
        {
            _endNs = Batch.Truncate(Batch.MaxBytes);
            _truncatesAtBytes = 2 * Batch.SizeBytes;
        }
    }
}
