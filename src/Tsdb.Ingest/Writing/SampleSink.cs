using System.Runtime.CompilerServices;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Histograms;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Writing;

/// <summary>Collects the samples, metadata and rejections of one request in any protocol, and appends the samples to the engine. Not thread-safe.</summary>
/// <param name="target">The initial write target; each request sets its own.</param>
/// <param name="limits">The limits.</param>
/// <param name="caches">The series caches, checked for evictions before each batch so that no stale handle is used.</param>
internal sealed class SampleSink(WriteTarget target, SeriesLimits limits, params TwoGenerationCache<KeyTable>[] caches)
{
    /// <summary>The maximum writable timestamp in milliseconds.</summary>
    public const long LatestMs = Timestamps.LatestNs / NsPerMs;

    /// <summary>The minimum writable timestamp in milliseconds.</summary>
    public const long EarliestMs = Timestamps.EarliestNs / NsPerMs;

    private const int HistogramBytesPerAppend = 2 << 20; // a stored bucket can take ten times the bytes of a sent one
    private const long NsPerMs = Timestamps.NsPerMillisecond;

    private readonly SeriesText _text = new();
    private readonly List<SeriesError> _errors = [];
    private readonly List<(SeriesHandle Series, long StartMs)> _starts = []; // in the batch
    private readonly List<(SeriesHandle Series, long StartMs)> _appendedStarts = []; // cached once they are stored, so that a retry has its zeros
    private (RowRule Rule, RowBatch Rows, EqualRows Equal)? _ruled;
    private readonly RejectedKeys _rejected = new();
    private readonly ScopeLabeler _labeler = new();
    private WriteTarget _target = target;
    private string? _rejection; // the reason for the last RejectedByEngine
    private long _oldestMs;
    private int _histogramCount; // of the samples in the batch
    private bool _hasMetadata;
    private bool _hasExemplars;
    private IngestTally _tally;

    /// <summary>The samples not yet appended, and the durability state of those already appended.</summary>
    public WriteBatch Batch { get; } = new(target.Appender.ShardCount);

    /// <summary>The request's tenant.</summary>
    public TenantId Tenant => _target.Appender.Tenant;

    /// <summary>The appender, if it sends the samples to other nodes; otherwise null.</summary>
    public IRoutingAppender? Router => _target.Appender as IRoutingAppender;

    /// <summary>The exemplar store, if any.</summary>
    public IExemplarStore? Exemplars => _target.Exemplars;

    /// <summary>The counter start times already written; null to ignore start times.</summary>
    /// <remarks>Also null under another rule than to overwrite, where a start zero would compete with the received samples for its time.</remarks>
    public StartTimes? Starts { get => _ruled is null ? field : null; init; }

    /// <summary>The request's counts so far.</summary>
    public ref IngestTally Tally => ref _tally;

    /// <summary>The number of series rejected so far, in whole or in part.</summary>
    public long RefusedSeries { get; private set; }

    /// <summary>The first rejections, in order; valid until the next request starts.</summary>
    public IReadOnlyList<SeriesError> Errors => _errors;

    /// <summary>Starts a request, resetting all state.</summary>
    public void Begin(WriteTarget into)
    {
        (_target, _ruled) = (into, null);
        _rejected.Reset(into is { Relabeling: null, Scope: null } ? into.Appender : null);
        foreach (TwoGenerationCache<KeyTable> cache in caches)
        {
            cache.SelectTenant(into.Appender.Tenant, into.Scope);
        }

        // Round the retention cutoff up to a whole millisecond, so that every accepted timestamp is within retention.
        long oldestNs = _target.Appender.OldestAcceptedTimestampNs;
        _oldestMs = Math.Max(EarliestMs, (oldestNs / NsPerMs) + (oldestNs % NsPerMs > 0 ? 1 : 0));
        RefusedSeries = 0;
        _histogramCount = 0;
        _starts.Clear();
        _appendedStarts.Clear();
        _tally = default;
        _errors.Clear();
        _hasMetadata = false;
        _hasExemplars = false;
        Batch.Reset();
        CheckEvictions();
    }

    /// <summary>Has the owners compare each sample of this request with the stored one, unless the rule is to overwrite.</summary>
    public void Follow(TsdbDuplicates? rule, Action<long>? reserveMemory) => _ruled = rule is null or TsdbDuplicates.Overwrite
        ? null
        : (rule == TsdbDuplicates.Keep ? RowRule.Keep : RowRule.Reject, new RowBatch(), new EqualRows(reserveMemory));

    /// <summary>Relabels a series, and finds or creates it in the engine. The handle may be <see cref="NoSeries.Dropped"/>.</summary>
    public SeriesFault Resolve(ReadOnlySpan<byte> canonicalLabels, out SeriesHandle series) => Resolve(canonicalLabels, out series, out _);

    /// <summary>Also returns the labels after relabeling.</summary>
    public SeriesFault Resolve(ReadOnlySpan<byte> canonicalLabels, out SeriesHandle series, out ReadOnlySpan<byte> relabeled)
    {
        series = NoSeries.Dropped;
        relabeled = canonicalLabels;
        SeriesFault fault = Relabel(ref relabeled);
        _target.Relabeling?.Merges.Add(Tenant, canonicalLabels, relabeled);
        return fault != SeriesFault.None || relabeled.IsEmpty || _target.Appender.TryResolve(relabeled, out series, out string? rejection)
            ? fault
            : Refuse(rejection);
    }

    /// <summary>Returns a fault if the series limit has rejected the series of a cache key before, and still would.</summary>
    public SeriesFault FindRejected(ReadOnlySpan<byte> key) =>
        _rejected.IsFull && _rejected.Rejects(key, scope: default, series: 1, out string? reason) ? Refuse(reason) : SeriesFault.None;

    /// <summary>Remembers the outcome of resolving the series of a cache key, for <see cref="FindRejected"/>.</summary>
    public void NoteRejected(ReadOnlySpan<byte> key, SeriesFault fault)
    {
        if (fault == SeriesFault.RejectedByEngine && _rejected.IsLimit(_rejection))
        {
            _rejected.Add(key, scope: default);
        }
    }

    /// <summary>Replaces labels with those after relabeling and the scope, which are empty if the series is dropped.</summary>
    public SeriesFault Relabel(scoped ref ReadOnlySpan<byte> canonicalLabels)
    {
        string? rejection = _target.Relabeling?.Apply(ref canonicalLabels, limits) ?? _labeler.Apply(_target.Scope, ref canonicalLabels);
        return rejection is null ? SeriesFault.None : Refuse(rejection);
    }

    /// <summary>Returns a fault that has its own message, until the next call.</summary>
    public SeriesFault Refuse(string reason)
    {
        _rejection = reason;
        return SeriesFault.RejectedByEngine;
    }

    /// <summary>Formats the message for a fault of the current series.</summary>
    public string Reason(SeriesFault fault) => fault == SeriesFault.RejectedByEngine ? _rejection! : SeriesFaultText.Reason(fault, limits);

    /// <summary>Adds a float sample.</summary>
    public SeriesFault Add(SeriesHandle series, long timestampMs, double value)
    {
        if (!series.IsStored())
        {
            return Drop(histograms: 0);
        }

        SeriesFault fault = CheckTime(timestampMs);
        if (fault == SeriesFault.None)
        {
            Batch.Add(series, timestampMs * NsPerMs, value);
        }

        return fault;
    }

    /// <summary>Adds float samples that share a timestamp, which the caller has checked.</summary>
    public void Add(scoped ReadOnlySpan<SeriesHandle> series, long timestampMs, scoped ReadOnlySpan<double> values) =>
        _tally.SamplesDropped += Relabeling.AddKept(Batch, series, timestampMs * NsPerMs, values);

    /// <summary>Adds a float sample whose timestamp is in nanoseconds.</summary>
    public SeriesFault AddNs(SeriesHandle series, long timestampNs, double value)
    {
        if (!series.IsStored())
        {
            return Drop(histograms: 0);
        }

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
        if (!series.IsStored())
        {
            return Drop(histograms: 1);
        }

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
        if (!series.IsStored())
        {
            return Drop(histograms: 1);
        }

        SeriesFault fault = CheckTime(timestampMs);
        if (fault == SeriesFault.None)
        {
            Batch.AddHistogram(series, timestampMs * NsPerMs, histogram);
            _histogramCount++;
        }

        return fault;
    }

    /// <summary>Adds a zero at a counter's start time, so that its first sample is an increase. See <see cref="WriteBatch.AddStartZero"/>.</summary>
    /// <param name="series">The counter.</param>
    /// <param name="startMs">The start time; 0 if absent.</param>
    /// <param name="timestampMs">The time of its sample.</param>
    /// <param name="histogram">The sample, if it is a histogram; an empty histogram of the same schema is written.</param>
    public void AddStart(SeriesHandle series, long startMs, long timestampMs, NativeHistogram? histogram = null)
    {
        if (startMs == timestampMs && startMs > 0)
        {
            Starts?.Remember(series, startMs); // this is how senders signal an unknown start, and their later samples repeat it
        }

        if (AcceptsStart(startMs, timestampMs) && series.IsStored() && histogram?.ResetHint != CounterResetHint.Gauge && !Starts!.IsKnown(series, startMs))
        {
            Batch.AddStartZero(series, startMs * NsPerMs, timestampMs * NsPerMs, StartTimes.EncodeZeroOf(histogram));
            _starts.Add((series, startMs));
        }
    }

    /// <summary>Returns true if a start time qualifies for a zero sample.</summary>
    public bool AcceptsStart(long startMs, long timestampMs) =>
        Starts is not null && StartTimes.IsRecent(startMs, timestampMs) && CheckTime(startMs) == SeriesFault.None;

    /// <summary>Adds a synthetic sample whose timestamp the caller has checked. See <see cref="WriteBatch.AddIfAbsent"/>.</summary>
    public void AddIfAbsent(SeriesHandle series, long timestampMs, double value)
    {
        if (series.IsStored())
        {
            Batch.AddIfAbsent(series, timestampMs * NsPerMs, value);
        }
        else
        {
            Drop(histograms: 0);
        }
    }

    /// <summary>Adds an exemplar.</summary>
    /// <param name="series">The labels of its series, canonical and before relabeling.</param>
    /// <param name="labels">Its own labels, canonical.</param>
    /// <param name="timestampMs">Its time.</param>
    /// <param name="value">What was observed.</param>
    public void AddExemplar(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampMs, double value)
    {
        bool isValid = Relabel(ref series) == SeriesFault.None;
        if (series.IsEmpty)
        {
            _tally.ExemplarsDiscarded++;
        }
        else if (isValid && CheckTime(timestampMs) == SeriesFault.None && Exemplars?.Add(series, labels, timestampMs * NsPerMs, value) == true)
        {
            _tally.ExemplarsWritten++;
            _hasExemplars = true;
        }
        else
        {
            _tally.ExemplarsDropped++;
        }
    }

    /// <summary>Checks that a timestamp is in range and within retention.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public SeriesFault CheckTime(long timestampMs)
    {
        if (timestampMs >= _oldestMs && timestampMs <= LatestMs)
        {
            return SeriesFault.None;
        }

        return timestampMs is < EarliestMs or > LatestMs ? SeriesFault.TimestampOutOfRange : SeriesFault.BeyondRetention;
    }

    /// <summary>Sets the metadata of a metric family.</summary>
    public void SetMetadata(ReadOnlySpan<byte> family, ulong type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit)
    {
        _target.Metadata.Set(family, type <= (ulong)MetricType.StateSet ? (MetricType)type : MetricType.Unknown, help, unit);
        _hasMetadata = true;
    }

    /// <summary>Makes the request wait for all pending metadata. Callers that set only uncached metadata would not set it again after a failed save.</summary>
    public void AwaitMetadata() => _hasMetadata = true;

    /// <summary>Counts a wholly or partly rejected series, and describes it if the report limit allows.</summary>
    /// <param name="labels">Its labels.</param>
    /// <param name="fault">The reason.</param>
    /// <param name="samples">The number of samples and histograms rejected.</param>
    public void Reject<TLabels>(scoped TLabels labels, SeriesFault fault, int samples)
        where TLabels : struct, ISeriesLabels, allows ref struct
    {
        RefusedSeries++;
        _tally.SamplesRejected += samples;
        if (_errors.Count < limits.MaxReportedErrors)
        {
            labels.AddTo(_text);
            _errors.Add(new SeriesError(_text.Take(), Reason(fault)));
        }
    }

    /// <summary>Appends the batch if it has reached its size limit.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AppendIfLarge()
    {
        if (Batch.Count >= limits.SamplesPerAppend || (_histogramCount > 0 && CountHistogramBytes() >= HistogramBytesPerAppend))
        {
            Append();
        }
    }

    /// <summary>Appends the batch.</summary>
    public void Append()
    {
        int count = Batch.Count;
        if (count > 0)
        {
            if (_ruled is var (rule, rows, equal))
            {
                rows.TakeSamples(Batch, rule, equal);
                _target.Appender.AppendRows(rows, Batch);
                rows.Clear();
            }
            else
            {
                _target.Appender.Append(Batch);
            }

            _tally.SamplesWritten += count - _histogramCount - _starts.Count;
            _tally.HistogramsWritten += _histogramCount;
            _histogramCount = 0;
            _appendedStarts.AddRange(_starts.Take(limits.SamplesPerAppend - _appendedStarts.Count));
            _starts.Clear();
            CheckEvictions();
        }
    }

    /// <summary>Waits until the appended samples, metadata and exemplars have the requested durability.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The WAL could not be written or synced; treat the samples as not written.</exception>
    public ValueTask WaitAsync(Durability durability, CancellationToken cancellationToken) =>
        _hasMetadata || _hasExemplars || Batch.Routed is not null || _appendedStarts.Count > 0
            ? SaveAndWaitAsync(durability, cancellationToken)
            : _target.Appender.WaitAsync(Batch, durability, cancellationToken);

    /// <summary>Makes the caches check for evicted series. An append does so; call it after any other pause.</summary>
    public void CheckEvictions()
    {
        foreach (TwoGenerationCache<KeyTable> cache in caches)
        {
            cache.CheckEvictions();
        }
    }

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
        if (_hasMetadata)
        {
            await _target.Metadata.SaveAsync(cancellationToken).ConfigureAwait(false);
        }

        if (_hasExemplars)
        {
            await Exemplars!.SaveAsync(cancellationToken).ConfigureAwait(false);
        }

        await _target.Appender.WaitAsync(Batch, durability, cancellationToken).ConfigureAwait(false);
        _appendedStarts.ForEach(start => Starts!.Remember(start.Series, start.StartMs));
        if (Batch.Routed is { } routed)
        {
            RefusedSeries += routed.RejectedSeries;
            _tally.Correct(routed);
            _errors.AddRange(routed.Errors.Take(limits.MaxReportedErrors - _errors.Count).Select(error => new SeriesError(error.Series, error.Reason)));
        }
    }

    private SeriesFault CheckTimeNs(long timestampNs) =>
        timestampNs >= _oldestMs * NsPerMs && timestampNs <= Timestamps.LatestNs ? SeriesFault.None
        : timestampNs is < EarliestMs * NsPerMs or > Timestamps.LatestNs ? SeriesFault.TimestampOutOfRange
        : SeriesFault.BeyondRetention;

    private SeriesFault Drop(int histograms)
    {
        _tally.SamplesDropped++;
        _tally.HistogramsDiscarded += histograms;
        return SeriesFault.None;
    }
}
