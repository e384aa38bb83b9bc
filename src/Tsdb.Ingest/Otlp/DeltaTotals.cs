using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>
/// Collects the deltas of a request and accumulates them. The running total is stored only as the series' last sample, so it survives client and server
/// restarts and moves with the series. Not thread-safe; reused across requests.
/// </summary>
/// <param name="stored">Where the totals are read.</param>
/// <param name="sink">Receives the new totals.</param>
/// <param name="ledgers">The lock of a tenant's ledger serializes its requests, because each depends on the totals written by the previous one.</param>
internal sealed class DeltaTotals(StoredTotals stored, SampleSink sink, DeltaLedgers ledgers)
{
    private const int MaxPendingValues = 64 << 10;
    private const int LabelBytesPerValue = 256;

    private readonly Dictionary<SeriesHandle, List<Delta<double>>> _numbers = [];
    private readonly Dictionary<SeriesHandle, List<Delta<IntegerHistogram>>> _histograms = [];
    private readonly Dictionary<SeriesHandle, LabelSet> _labels = [];
    private readonly TotalsWriter _writer = new(sink);
    private long _pendingValues;

    /// <summary>Data points rejected since <see cref="Begin"/>.</summary>
    public long RejectedPoints => _writer.RejectedPoints;

    /// <summary>Starts a request.</summary>
    public void Begin() => _writer.Begin();

    /// <summary>Registers the labels of a series that will receive deltas.</summary>
    public void Register(SeriesHandle series, ReadOnlySpan<byte> canonicalLabels)
    {
        if (!_labels.ContainsKey(series))
        {
            _labels.Add(series, LabelSet.FromTrusted(canonicalLabels));
            _pendingValues += canonicalLabels.Length / LabelBytesPerValue;
        }
    }

    /// <summary>Collects a point with one value per series. The series must be registered.</summary>
    public void Add(StreamId stream, in PointFields point, scoped ReadOnlySpan<SeriesHandle> series, scoped ReadOnlySpan<double> values)
    {
        ulong fingerprint = Fingerprint(stream, point, values);
        for (int i = 0; i < series.Length; i++)
        {
            Add(series[i], new Delta<double>(point.StartMs, point.TimeMs, fingerprint, values[i]));
        }
    }

    /// <summary>Collects a native histogram point for a registered series.</summary>
    public void Add(StreamId stream, in PointFields point, SeriesHandle series, IntegerHistogram delta)
    {
        ulong fingerprint = XxHash3.HashToUInt64(
            MemoryMarshal.AsBytes(delta.PositiveCounts.Span), (long)Fingerprint(stream, point, [delta.Count, delta.Sum, delta.ZeroCount]));
        Add(series, new Delta<IntegerHistogram>(point.StartMs, point.TimeMs, fingerprint, delta));
    }

    /// <summary>Collects a delta for a registered series.</summary>
    public void Add(SeriesHandle series, Delta<double> delta)
    {
        if (!series.IsStored())
        {
            sink.Tally.SamplesDropped++;
            return;
        }

        (CollectionsMarshal.GetValueRefOrAddDefault(_numbers, series, out _) ??= []).Add(delta);
        _pendingValues++;
    }

    /// <inheritdoc cref="Add(SeriesHandle, Delta{double})"/>
    public void Add(SeriesHandle series, Delta<IntegerHistogram> delta)
    {
        if (!series.IsStored())
        {
            sink.Tally.SamplesDropped++;
            return;
        }

        (CollectionsMarshal.GetValueRefOrAddDefault(_histograms, series, out _) ??= []).Add(delta);
        _pendingValues += HistogramTotalKind.Instance.SizeOf(delta.Value);
    }

    /// <summary>Calls <see cref="Flush"/> if many deltas are collected. To be called between points.</summary>
    public void FlushIfLarge()
    {
        if (_pendingValues >= MaxPendingValues)
        {
            Flush();
        }
    }

    /// <summary>Adds the collected deltas to their totals and appends these, or leaves that to the owners of their series.</summary>
    public void Flush()
    {
        if (sink.Router is { } router)
        {
            foreach ((SeriesHandle series, byte[] operation) in _numbers.Select(pending => (pending.Key, DeferredPoints.Of(pending.Value)))
                .Concat(_histograms.Select(pending => (pending.Key, DeferredPoints.Of(pending.Value)))))
            {
                router.Defer(sink.Batch, series, operation);
            }
        }
        else if (_numbers.Count + _histograms.Count > 0)
        {
            DeltaLedger ledger = ledgers.Of(sink.Tenant);
            lock (ledger.Gate)
            {
                AddUp(FloatTotalKind.Instance, _numbers, ledger);
                AddUp(HistogramTotalKind.Instance, _histograms, ledger);
                _writer.Commit(ledger);
            }

            ledgers.Trim();
        }

        Clear();
    }

    /// <summary>Drops the collected deltas.</summary>
    public void Clear()
    {
        _numbers.Clear();
        _histograms.Clear();
        _labels.Clear();
        _pendingValues = 0;
    }

    // The hash includes the values, because replicas can have identical resources and intervals, whereas a retry is always identical.
    private static ulong Fingerprint(StreamId stream, in PointFields point, scoped ReadOnlySpan<double> values)
    {
        ReadOnlySpan<ulong> identity = [stream.Resource, stream.Point, stream.Scope, point.StartNs, point.TimeNs];
        return XxHash3.HashToUInt64(MemoryMarshal.AsBytes(values), (long)XxHash3.HashToUInt64(MemoryMarshal.AsBytes(identity)));
    }

    private void AddUp<T>(ITotalKind<T> kind, Dictionary<SeriesHandle, List<Delta<T>>> pending, DeltaLedger ledger)
    {
        foreach ((SeriesHandle series, List<Delta<T>> deltas) in pending)
        {
            new RunningTotals<T>(kind, series, _labels[series], ledger, _writer).Add(deltas, stored);
            sink.AppendIfLarge();
        }
    }
}
