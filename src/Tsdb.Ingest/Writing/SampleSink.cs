using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Histograms;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Writing;

/// <summary>
/// Takes the samples, metadata and refusals of one request, whichever protocol it speaks, and hands samples to the engine. Not thread-safe.
/// </summary>
/// <param name="target">Where requests are written, until one says otherwise.</param>
/// <param name="limits">What is allowed.</param>
/// <param name="caches">Follow the engine before each batch, so that no handle is kept too long.</param>
internal sealed class SampleSink(WriteTarget target, SeriesLimits limits, params TwoGenerationCache<KeyTable>[] caches)
{
    /// <summary>The latest timestamp of whole milliseconds that may be written.</summary>
    public const long LatestMs = Timestamps.LatestNs / NsPerMs;

    /// <summary>The earliest.</summary>
    public const long EarliestMs = Timestamps.EarliestNs / NsPerMs;

    private const int HistogramBytesPerAppend = 2 << 20; // a stored bucket can take ten times the bytes of a sent one
    private const long NsPerMs = Timestamps.NsPerMillisecond;
    private const long LongestStartMs = 10 * 60 * 1000; // before its sample, that a start is written: who was away for longer has missed more than it

    private readonly SeriesText _text = new();
    private readonly List<SeriesError> _errors = [];
    private readonly List<(SeriesHandle Series, long StartMs)> _starts = []; // in the batch
    private WriteTarget _target = target;
    private string? _refusal; // why the engine refused the last series that it refused
    private long _oldestMs;
    private int _histogramCount; // of the samples in the batch
    private bool _hasMetadata;
    private bool _hasExemplars;
    private IngestTally _tally;

    /// <summary>The samples read and not appended yet, and what was appended has to wait for.</summary>
    public WriteBatch Batch { get; } = new(target.Appender.ShardCount);

    /// <summary>Whose request it is.</summary>
    public TenantId Tenant => _target.Appender.Tenant;

    /// <summary>Takes exemplars; null where there are none.</summary>
    public IExemplarStore? Exemplars => _target.Exemplars;

    /// <summary>Knows since when counters count; null where that is passed over.</summary>
    public StartTimes? Starts { get; init; }

    /// <summary>The request's counts so far.</summary>
    public ref IngestTally Tally => ref _tally;

    /// <summary>Series refused so far, wholly or in part.</summary>
    public long RefusedSeries { get; private set; }

    /// <summary>The first refusals, in order; valid until the next request begins.</summary>
    public IReadOnlyList<SeriesError> Errors => _errors;

    /// <summary>Begins a request, forgetting whatever an earlier one left.</summary>
    public void Begin(WriteTarget into)
    {
        _target = into;
        foreach (TwoGenerationCache<KeyTable> cache in caches)
        {
            cache.Serve(into.Appender.Tenant);
        }

        // The first millisecond not before the oldest instant; rounding up keeps a sample within retention only if all of it is.
        long oldestNs = _target.Appender.OldestAcceptedTimestampNs;
        _oldestMs = Math.Max(EarliestMs, (oldestNs / NsPerMs) + (oldestNs % NsPerMs > 0 ? 1 : 0));
        RefusedSeries = 0;
        _histogramCount = 0;
        _starts.Clear();
        _tally = default;
        _errors.Clear();
        _hasMetadata = false;
        _hasExemplars = false;
        Batch.Reset();
        FollowEngine();
    }

    /// <summary>Has the engine find or create a series.</summary>
    public SeriesFault Resolve(ReadOnlySpan<byte> canonicalLabels, out SeriesHandle series)
    {
        if (_target.Appender.TryResolve(canonicalLabels, out series, out string? refusal))
        {
            return SeriesFault.None;
        }

        _refusal = refusal;
        return SeriesFault.RefusedByEngine;
    }

    /// <summary>Words the fault of the series at hand.</summary>
    public string Reason(SeriesFault fault) => fault == SeriesFault.RefusedByEngine ? _refusal! : SeriesFaultText.Reason(fault, limits);

    /// <summary>Adds a float sample.</summary>
    public SeriesFault Add(SeriesHandle series, long timestampMs, double value)
    {
        SeriesFault fault = CheckTime(timestampMs);
        if (fault == SeriesFault.None)
        {
            Batch.Add(series, timestampMs * NsPerMs, value);
        }

        return fault;
    }

    /// <summary>Adds a float sample whose timestamp is in nanoseconds.</summary>
    public SeriesFault AddNs(SeriesHandle series, long timestampNs, double value)
    {
        SeriesFault fault = CheckTimeNs(timestampNs);
        if (fault == SeriesFault.None)
        {
            Batch.Add(series, timestampNs, value);
        }

        return fault;
    }

    /// <summary>Adds a native histogram whose timestamp is in nanoseconds.</summary>
    public SeriesFault AddNs(SeriesHandle series, long timestampNs, NativeHistogram histogram)
    {
        SeriesFault fault = CheckTimeNs(timestampNs);
        if (fault == SeriesFault.None)
        {
            Batch.AddHistogram(series, timestampNs, histogram);
            _histogramCount++;
        }

        return fault;
    }

    /// <summary>Adds a native histogram.</summary>
    public SeriesFault Add(SeriesHandle series, long timestampMs, NativeHistogram histogram)
    {
        SeriesFault fault = CheckTime(timestampMs);
        if (fault == SeriesFault.None)
        {
            Batch.AddHistogram(series, timestampMs * NsPerMs, histogram);
            _histogramCount++;
        }

        return fault;
    }

    /// <summary>
    /// Takes the time since when a counter counts: it was 0 then, which is written, so that what it counted before its first sample is no part of a gap.
    /// </summary>
    /// <param name="series">The counter.</param>
    /// <param name="startMs">When it began; 0 when nobody says.</param>
    /// <param name="timestampMs">The time of its sample.</param>
    /// <param name="histogram">The sample when it is a histogram, an empty one of whose kind is written.</param>
    public void AddStart(SeriesHandle series, long startMs, long timestampMs, NativeHistogram? histogram = null)
    {
        if (histogram?.ResetHint == CounterResetHint.Gauge || !IsNewStart(series, startMs, timestampMs))
        {
            return;
        }

        if (histogram is null)
        {
            Batch.Add(series, startMs * NsPerMs, 0);
        }
        else
        {
            Batch.AddHistogram(series, startMs * NsPerMs, StartTimes.ZeroOf(histogram));
        }

        _starts.Add((series, startMs));
    }

    /// <summary>Says whether a start is one that gets a zero: shortly before the sample that tells it.</summary>
    public bool TakesStart(long startMs, long timestampMs) =>
        Starts is not null && startMs > 0 && startMs < timestampMs && timestampMs - startMs <= LongestStartMs && CheckTime(startMs) == SeriesFault.None;

    /// <summary>Says whether a start still needs its zero. One at the time of its own sample never will, and is remembered for that.</summary>
    public bool IsNewStart(SeriesHandle series, long startMs, long timestampMs)
    {
        if (startMs == timestampMs && startMs > 0)
        {
            // So senders say that they do not know the start. Their later samples name this time, and a zero there would replace this one.
            Starts?.Remember(series, startMs);
        }

        return TakesStart(startMs, timestampMs) && !Starts!.IsKnown(series, startMs);
    }

    /// <summary>Takes an exemplar.</summary>
    /// <param name="series">The labels of its series, canonical.</param>
    /// <param name="labels">Its own labels, canonical.</param>
    /// <param name="timestampMs">Its time.</param>
    /// <param name="value">What was observed.</param>
    public void AddExemplar(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampMs, double value)
    {
        if (CheckTime(timestampMs) == SeriesFault.None && Exemplars?.Add(series, labels, timestampMs * NsPerMs, value) == true)
        {
            _tally.ExemplarsWritten++;
            _hasExemplars = true;
        }
        else
        {
            _tally.ExemplarsDropped++;
        }
    }

    /// <summary>Says whether a sample of this time may be written.</summary>
    public SeriesFault CheckTime(long timestampMs)
    {
        if (timestampMs >= _oldestMs && timestampMs <= LatestMs)
        {
            return SeriesFault.None;
        }

        return timestampMs is < EarliestMs or > LatestMs ? SeriesFault.TimestampOutOfRange : SeriesFault.BeyondRetention;
    }

    /// <summary>Remembers what the request says of a metric family.</summary>
    public void SetMetadata(ReadOnlySpan<byte> family, ulong type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit)
    {
        _target.Metadata.Set(family, type <= (ulong)MetricType.StateSet ? (MetricType)type : MetricType.Unknown, help, unit);
        _hasMetadata = true;
    }

    /// <summary>
    /// Lets the request wait for all metadata there is: whoever tells only what is new to them would not tell again what could not be saved.
    /// </summary>
    public void AwaitMetadata() => _hasMetadata = true;

    /// <summary>Counts a refused series, or one of which samples are refused, and describes it unless there were many.</summary>
    /// <param name="labels">Its labels.</param>
    /// <param name="fault">Why.</param>
    /// <param name="samples">Samples and histograms refused.</param>
    public void Refuse<TLabels>(scoped TLabels labels, SeriesFault fault, int samples)
        where TLabels : struct, ISeriesLabels, allows ref struct
    {
        RefusedSeries++;
        _tally.SamplesRefused += samples;
        if (_errors.Count < limits.MaxReportedErrors)
        {
            labels.AddTo(_text);
            _errors.Add(new SeriesError(_text.Take(), Reason(fault)));
        }
    }

    /// <summary>Hands the samples to the engine when they have become many.</summary>
    public void AppendIfLarge()
    {
        if (Batch.Count >= limits.SamplesPerAppend || (_histogramCount > 0 && CountHistogramBytes() >= HistogramBytesPerAppend))
        {
            Append();
        }
    }

    /// <summary>Hands the samples to the engine.</summary>
    public void Append()
    {
        int count = Batch.Count;
        if (count > 0)
        {
            _target.Appender.Append(Batch);
            _tally.SamplesWritten += count - _histogramCount - _starts.Count;
            _tally.HistogramsWritten += _histogramCount;
            _histogramCount = 0;
            foreach ((SeriesHandle series, long startMs) in _starts)
            {
                Starts!.Remember(series, startMs);
            }

            _starts.Clear();
            FollowEngine();
        }
    }

    /// <summary>Completes when everything appended, the metadata and the exemplars are as durable as asked.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The log could not be written or synced: the samples must count as not written.</exception>
    public ValueTask WaitAsync(Durability durability, CancellationToken cancellationToken) =>
        _hasMetadata || _hasExemplars ? SaveAndWaitAsync(durability, cancellationToken) : _target.Appender.WaitAsync(Batch, durability, cancellationToken);

    private int CountHistogramBytes()
    {
        int bytes = 0;
        foreach (ShardColumns shard in Batch.Shards)
        {
            bytes += shard.Histograms?.Bytes.Length ?? 0;
        }

        return bytes;
    }

    private async ValueTask SaveAndWaitAsync(Durability durability, CancellationToken cancellationToken)
    {
        await _target.Metadata.SaveAsync(cancellationToken).ConfigureAwait(false);
        if (_hasExemplars)
        {
            await Exemplars!.SaveAsync(cancellationToken).ConfigureAwait(false);
        }

        await _target.Appender.WaitAsync(Batch, durability, cancellationToken).ConfigureAwait(false);
    }

    private SeriesFault CheckTimeNs(long timestampNs) =>
        timestampNs >= _oldestMs * NsPerMs && timestampNs <= Timestamps.LatestNs ? SeriesFault.None
        : timestampNs is < EarliestMs * NsPerMs or > Timestamps.LatestNs ? SeriesFault.TimestampOutOfRange
        : SeriesFault.BeyondRetention;

    private void FollowEngine()
    {
        foreach (TwoGenerationCache<KeyTable> cache in caches)
        {
            cache.Follow();
        }
    }
}
