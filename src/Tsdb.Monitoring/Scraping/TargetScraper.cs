using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Monitoring.Configuration;
using Tsdb.Storage.Threads;

namespace Tsdb.Monitoring.Scraping;

/// <summary>Scrapes one target into the database, for as long as it is assigned to this node. Not thread-safe, except for its properties.</summary>
/// <param name="context">What all targets share.</param>
/// <param name="labels">The target's labels.</param>
/// <param name="metadata">Its metric families.</param>
internal sealed class TargetScraper(ScrapeContext context, LabelSet labels, TargetMetadata metadata)
{
    private static readonly TimeSpan MaxRoutedRead = TimeSpan.FromMilliseconds(500); // a shard group may be down

    private readonly Lock _gate = new(); // guards changes of the properties, since writes end in any order
    private readonly ScrapeFailureLog.History _failures = new();
    private TargetSeries _series = new(labels, context.Options.Limits);
    private volatile ScrapeResult? _last;
    private Task<List<FormerSeries>>? _inheriting; // until its result is used
    private Task? _written; // the samples of the last scrape
    private bool _hasStarted;
    private bool _isUnsettled;
    private int _bodyBytes;
    private int _reportCount;

    /// <summary>The last scrape; null before the first.</summary>
    public ScrapeResult? Last => _last;

    /// <summary>The number of scrapes, successful or not, whose report was stored.</summary>
    public long StoredCount { get; private set; }

    public TargetMetadata Metadata => metadata;

    /// <summary>Before the first scrape, reads what was last scraped. After a restart or a failover, only the database knows that.</summary>
    /// <remarks>If it cannot be read, series that have disappeared end with the lookback.</remarks>
    public async Task PrepareAsync(long timestampMs, CancellationToken stop)
    {
        if (!_hasStarted)
        {
            await InheritAsync(timestampMs, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Scrapes the target.</summary>
    /// <returns>Its write. One to shard groups may still be waiting for a failover, which must not delay the next scrape.</returns>
    /// <exception cref="TsdbException">The database did not accept the scrape. The write throws this too.</exception>
    public async Task<Task> ScrapeAsync(ScrapeJob job, ScrapeTarget target, long timestampMs, CancellationToken stop)
    {
        long started = context.Time.GetTimestamp();
        var result = new ScrapeResult(DateTimeOffset.FromUnixTimeMilliseconds(timestampMs), TimeSpan.Zero, IsUp: false, Error: null);
        try
        {
            TimeSeriesDatabase database = context.Host.Database;
            bool isRouted = database.Appender is IRoutingAppender;
            using var body = new ScrapeBody(context.Bodies);
            ScrapeException? failure = await TryFetchAsync(job, target, body, stop).ConfigureAwait(false);
            stop.ThrowIfCancellationRequested();
            result = result with { Duration = context.Time.GetElapsedTime(started) };

            // While a target fails to respond, its replacement may continue its series.
            List<LabelSet>? continued = failure is null ? null : await FindContinuedAsync(database, timestampMs, stop).ConfigureAwait(false);
            Task Store() => StoreAsync(job.Config, target, database, body, failure, result, continued);
            Task storing = body.Length > ScrapeBody.SmallBytes ? await DedicatedThread.RunAsync(Store).ConfigureAwait(false) : Store();
            await (isRouted ? Task.CompletedTask : storing).ConfigureAwait(false);
            return storing;
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            result = result with { Duration = context.Time.GetElapsedTime(started), Error = $"the scrape was not stored: {error.Message}" };
            Publish(job.Config, target, result, isStored: false);
            throw;
        }
    }

    /// <summary>Ends the series of a removed target, except for those that something else has written since.</summary>
    public async Task EndAsync(ScrapeConfig job, long timestampMs, CancellationToken stop)
    {
        TimeSeriesDatabase database = context.Host.Database;
        var later = new TimeRange(Timestamps.FromDateTimeOffset(_last!.At) + 1, long.MaxValue);
        if (await DedicatedThread.RunAsync(() => _series.Report.FindLastScrape(database.SeriesSource, later, stop)).ConfigureAwait(false) is not null)
        {
            return;
        }

        List<LabelSet>? continued = await FindContinuedAsync(database, timestampMs, stop).ConfigureAwait(false);
        (IAppender appender, long timestampNs) = (database.Appender, Timestamps.FromMilliseconds(timestampMs));
        var batch = new WriteBatch(appender.ShardCount);
        Begin(job, appender, new ScrapedSamples(maxNewBytes: 0), timestampNs);
        _series.AddMarkers(timestampNs, batch, continued);
        _series.Report.Add(appender, batch, timestampNs, [.. Enumerable.Repeat(StalenessMarker.Value, _reportCount)], _series);
        appender.Append(batch);
        batch.Routed?.IsNeverRetried = true;
        await appender.WaitAsync(batch, Durability.Interval, stop).ConfigureAwait(false);
    }

    // Returns null if the read fails, or is slow in a cluster.
    private async Task<T?> TryAwaitAsync<T>(TimeSeriesDatabase database, Task<T> reading, CancellationToken stop)
        where T : class
    {
        Task waiting = database.Appender is IRoutingAppender ? reading.WaitAsync(MaxRoutedRead, context.Time, stop) : reading;
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reading.IsCompletedSuccessfully ? await reading.ConfigureAwait(false) : null;
    }

    private async Task InheritAsync(long timestampMs, CancellationToken stop)
    {
        (TimeSeriesDatabase database, long timestampNs, _hasStarted) = (context.Host.Database, Timestamps.FromMilliseconds(timestampMs), true);
        long fromNs = timestampNs - (context.Options.Lookback.Ticks * TimeSpan.NanosecondsPerTick);
        _inheriting = DedicatedThread.RunAsync(() =>
            _series.Report.FindLastScrape(database.SeriesSource, new TimeRange(fromNs, timestampNs - 1), stop) is { } lastNs
                ? _series.Report.FindScraped(database.SeriesSource, new TimeRange(fromNs, timestampNs + ScrapedSamples.MaxFutureNs), lastNs, stop)
                : []);
        await TryAwaitAsync(database, _inheriting, stop).ConfigureAwait(false);
    }

    // Prometheus rejects a marker that is older than its series' newest sample. This database would store it, and so cut a gap into the series.
    private async Task<List<LabelSet>?> FindContinuedAsync(TimeSeriesDatabase database, long timestampMs, CancellationToken stop)
    {
        Settle();
        LabelSet[] live = [.. _series.ListLive()];
        List<LabelSet> Find() => StoredSeries.FindContinued(database.SeriesSource, live, Timestamps.FromMilliseconds(timestampMs), stop);
        return live.Length == 0 ? null : await TryAwaitAsync(database, DedicatedThread.RunAsync(Find), stop).ConfigureAwait(false);
    }

    // Ends the last scrape, if that has not been done.
    private void Settle()
    {
        if (_isUnsettled)
        {
            _series.End(isStored: _written is { IsCompletedSuccessfully: true });
            (_written, _isUnsettled) = (null, false);
        }

        if (_inheriting is { IsCompletedSuccessfully: true })
        {
            _series.Inherit(_inheriting.GetAwaiter().GetResult());
            _inheriting = null;
        }
    }

    private void Begin(ScrapeConfig job, IAppender appender, ScrapedSamples samples, long timestampNs)
    {
        Settle();
        _isUnsettled = true;
        _series.Begin(job, appender, samples, timestampNs);
    }

    private void Publish(ScrapeConfig job, ScrapeTarget target, ScrapeResult result, bool isStored)
    {
        context.Failures.Add(job, target, result, _failures);
        lock (_gate)
        {
            StoredCount += isStored ? 1 : 0;
            _last = result.At < _last?.At && _last.At <= context.Time.GetUtcNow() ? _last : result; // the clock may have been set back
        }
    }

    private async Task<ScrapeException?> TryFetchAsync(ScrapeJob job, ScrapeTarget target, ScrapeBody body, CancellationToken stop)
    {
        if (job.Config.Settings.TargetLimit is > 0 and long limit && job.Kept.Count > limit)
        {
            return new ScrapeException($"target_limit of {limit} exceeded: the job has {job.Kept.Count} targets", "target_limit");
        }

        if (context.Host.CheckWriteLimits() is { } reason)
        {
            return new ScrapeException(reason, ScrapeException.ServerLimit);
        }

        using var timeout = new CancellationTokenSource(TimeSpan.FromTicks(Math.Min(target.Timeout.Ticks, TimeSpan.TicksPerDay)), context.Time);
        using CancellationTokenRegistration onStop = stop.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), timeout);
        try
        {
            await body.FetchAsync(job.Client, job.Config, target, _bodyBytes, timeout.Token).ConfigureAwait(false);
            _bodyBytes = body.Length;
            return null;
        }
        catch (ScrapeException failure)
        {
            return failure;
        }
        catch (Exception error)
        {
            return ScrapeException.Of(error);
        }
    }

    // Uses the body and the series only before its first await.
    private async Task StoreAsync(
        ScrapeConfig job, ScrapeTarget target, TimeSeriesDatabase database, ScrapeBody body, ScrapeException? failure, ScrapeResult result,
        List<LabelSet>? continued)
    {
        long started = context.Time.GetTimestamp();
        (IAppender appender, long timestampNs) = (database.Appender, Timestamps.FromDateTimeOffset(result.At));
        ScrapedSamples samples = context.Rent();
        WriteBatch batch = samples.BatchFor(appender);
        try
        {
            string? warning = null;
            try
            {
                Begin(job, appender, samples, timestampNs);
                warning = failure is null ? Read(job, body, samples, batch, out failure) : null;
                _series.AddMarkers(timestampNs, batch, continued);
            }
            catch (Exception error) when (error is not TsdbException)
            {
                // The cache may be half updated, and may be what fills the memory. Without it, the target's series end with the lookback.
                body.Dispose();
                samples.Clear();
                batch.Reset();
                _series = new TargetSeries(labels, context.Options.Limits);
                Begin(job, appender, samples, timestampNs);
                failure = ScrapeException.Of(error);
            }

            TimeSpan duration = result.Duration + context.Time.GetElapsedTime(started);
            result = result with { Duration = duration, IsUp = failure is null, Error = failure?.Message ?? warning };
            string? rejection = AddReport(job, target, result, samples, failure?.Limit == "body_size_limit" ? -1 : body.Length, appender, batch);
            Count(failure, samples);
            var saving = Task.WhenAll(_written = WriteAsync(appender, batch), failure is null ? SaveExtrasAsync(database, samples) : Task.CompletedTask);
            body.Dispose();
            await saving.ConfigureAwait(false);
            rejection ??= batch.Routed?.Errors is [var (series, reason), ..] ? $"the series {series} is rejected: {reason}" : null;
            Publish(job, target, result with { Error = result.Error ?? rejection }, isStored: true);
        }
        catch (Exception error) when (appender is IRoutingAppender)
        {
            Publish(job, target, result with { Error = result.Error ?? $"the scrape was not stored completely: {error.Message}" }, isStored: false);
            throw;
        }
        finally
        {
            context.Return(samples);
        }
    }

    private async Task WriteAsync(IAppender appender, WriteBatch batch)
    {
        (long count, long floats, bool isStored) = (batch.Count, 0, false);
        foreach (ShardColumns shard in batch.Shards)
        {
            floats += shard.Count;
        }

        try
        {
            appender.Append(batch);
            batch.Routed?.IsNeverRetried = true;
            isStored = batch.Routed is not null; // its report has the samples that are not
            await appender.WaitAsync(batch, Durability.Interval, CancellationToken.None).ConfigureAwait(false);
            isStored = true;
            if (batch.Routed is { RejectedSeries: > 0 } routed)
            {
                context.Metrics.Rejected.Add(routed.RejectedFloats + routed.RejectedHistograms);
            }
        }
        finally
        {
            long storedFloats = isStored ? floats - (batch.Routed?.RejectedFloats ?? 0) : 0;
            long storedHistograms = isStored ? count - floats - (batch.Routed?.RejectedHistograms ?? 0) : 0;
            context.Metrics.CountSamples(storedFloats, storedHistograms, unstored: count - storedFloats - storedHistograms);
        }
    }

    private async Task SaveExtrasAsync(TimeSeriesDatabase database, ScrapedSamples samples)
    {
        bool hasMetadata = metadata.Commit(database.Metadata);
        _series.AddExemplars(samples, database);
        await Task.WhenAll(
            hasMetadata ? database.Metadata.SaveAsync(CancellationToken.None).AsTask() : Task.CompletedTask,
            samples.Exemplars.Count > 0 ? database.Exemplars.SaveAsync(CancellationToken.None).AsTask() : Task.CompletedTask).ConfigureAwait(false);
    }

    // Returns what was ignored; null if nothing.
    private string? Read(ScrapeConfig job, ScrapeBody body, ScrapedSamples samples, WriteBatch batch, out ScrapeException? failure)
    {
        try
        {
            string? warning = null;
            metadata.Begin();
            if (body.MediaType == ScrapeProtocol.ProtobufType)
            {
                new ProtobufScrapeReader(job, samples, metadata, context.Options.MaxBodyBytes).Read(body.Bytes);
            }
            else
            {
                warning = new TextScrapeReader(job, samples, metadata, body.MediaType == ScrapeProtocol.OpenMetricsType)
                    .Read(body.Bytes, context.Options.KeepsPartial);
            }

            if (samples.ExceedsSampleLimit)
            {
                throw new ScrapeException($"sample limit exceeded: {samples.KeptCount} samples, of {job.Settings.SampleLimit} allowed", "sample_limit");
            }

            _series.AddSamples(samples, batch);
            failure = null;
            return warning ?? (_series.Rejection is { } rejection ? $"{_series.RejectedCount} samples were ignored; {rejection}"
                : samples.OutOfBoundsCount == 0 ? null
                : $"{samples.OutOfBoundsCount} samples were ignored: their timestamps are more than 1 hour old, or more than 10 minutes ahead");
        }
        catch (ScrapeException error)
        {
            failure = error;
            samples.Clear();
            return null;
        }
    }

    private string? AddReport(
        ScrapeConfig job, ScrapeTarget target, ScrapeResult result, ScrapedSamples samples, int bodyBytes, IAppender appender, WriteBatch batch)
    {
        ReadOnlySpan<double> values =
        [
            result.IsUp ? 1 : 0, result.Duration.TotalSeconds, samples.ScrapedCount, samples.KeptCount, _series.AddedCount,
            target.Timeout.TotalSeconds, job.Settings.SampleLimit, bodyBytes,
        ];
        _reportCount = job.Settings.HasExtraMetrics ? values.Length : ReportSeries.BasicCount;
        return _series.Report.Add(appender, batch, samples.TimestampNs, values[.._reportCount], _series);
    }

    private void Count(ScrapeException? failure, ScrapedSamples samples)
    {
        if (failure is not null)
        {
            context.Metrics.Count(failure);
        }
        else if (_series.DuplicateCount + _series.OutOfOrderCount + _series.RejectedCount + samples.OutOfBoundsCount > 0)
        {
            context.Metrics.Duplicates.Add(_series.DuplicateCount);
            context.Metrics.OutOfOrder.Add(_series.OutOfOrderCount);
            context.Metrics.Rejected.Add(_series.RejectedCount);
            context.Metrics.OutOfBounds.Add(samples.OutOfBoundsCount);
        }
    }
}
