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
    private readonly TargetSeries _series = new(labels, context.Options.Limits);
    private readonly ReportSeries _report = new(labels);
    private volatile ScrapeResult? _last;
    private int _bodyBytes;
    private int _reportCount;

    /// <summary>The last scrape; null before the first.</summary>
    public ScrapeResult? Last => _last;

    /// <summary>The number of scrapes, successful or not, whose report was stored.</summary>
    public long StoredCount { get; private set; }

    public TargetMetadata Metadata => metadata;

    /// <summary>Scrapes the target.</summary>
    /// <exception cref="TsdbException">The database did not accept the scrape.</exception>
    public async Task ScrapeAsync(ScrapeJob job, ScrapeTarget target, long timestampMs, CancellationToken stop)
    {
        long started = context.Time.GetTimestamp();
        var result = new ScrapeResult(DateTimeOffset.FromUnixTimeMilliseconds(timestampMs), TimeSpan.Zero, IsUp: false, Error: null);
        try
        {
            TimeSeriesDatabase database = context.Host.Database;
            long timestampNs = Timestamps.FromMilliseconds(timestampMs);
            if (_last is null)
            {
                await InheritAsync(database, timestampNs, stop).ConfigureAwait(false);
                started = context.Time.GetTimestamp();
            }

            using var body = new ScrapeBody(context.Bodies);
            ScrapeException? failure = await TryFetchAsync(job, target, body, stop).ConfigureAwait(false);
            stop.ThrowIfCancellationRequested();
            Task<ScrapeResult> Store() => StoreAsync(job.Config, target, database, body, failure, result, started);
            _last = await (body.Length > ScrapeBody.SmallBytes ? DedicatedThread.RunAsync(Store).Unwrap() : Store()).ConfigureAwait(false);
            StoredCount++;
        }
        catch (TsdbException error)
        {
            _last = result with { Duration = context.Time.GetElapsedTime(started), Error = $"the scrape was not stored: {error.Message}" };
            throw;
        }
    }

    /// <summary>Ends all series of a removed target, unless something else has scraped the same labels since.</summary>
    public async Task EndAsync(ScrapeConfig job, long timestampMs, CancellationToken stop)
    {
        TimeSeriesDatabase database = context.Host.Database;
        var later = new TimeRange(Timestamps.FromDateTimeOffset(_last!.At) + 1, long.MaxValue);
        if (await DedicatedThread.RunAsync(() => _report.FindLastScrape(database.SeriesSource, later, stop)).ConfigureAwait(false) is not null)
        {
            return;
        }

        (IAppender appender, long timestampNs) = (database.Appender, Timestamps.FromMilliseconds(timestampMs));
        var batch = new WriteBatch(appender.ShardCount);
        _series.Begin(job, appender, new ScrapedSamples(), timestampNs);
        _series.AddMarkers(timestampNs, batch);
        _report.Add(appender, batch, timestampNs, [.. Enumerable.Repeat(StalenessMarker.Value, _reportCount)]);
        appender.Append(batch);
        await appender.WaitAsync(batch, Durability.Interval, stop).ConfigureAwait(false);
    }

    // After a restart or a failover, the series of the last scrape are known only to the database.
    private async Task InheritAsync(TimeSeriesDatabase database, long timestampNs, CancellationToken stop)
    {
        var range = new TimeRange(timestampNs - (context.Options.Lookback.Ticks * TimeSpan.NanosecondsPerTick), timestampNs - 1);
        _series.Inherit(await DedicatedThread.RunAsync(() => _report.FindLastScrape(database.SeriesSource, range, stop) is { } lastNs
            ? _report.FindScraped(database.SeriesSource, lastNs, stop)
            : []).ConfigureAwait(false));
    }

    private async Task<ScrapeException?> TryFetchAsync(ScrapeJob job, ScrapeTarget target, ScrapeBody body, CancellationToken stop)
    {
        if (job.Config.Settings.TargetLimit is > 0 and long limit && job.Kept.Count > limit)
        {
            return new ScrapeException($"target_limit of {limit} exceeded: the job has {job.Kept.Count} targets", "target_limit");
        }

        if (context.Host.CheckWriteLimits() is { } reason)
        {
            return new ScrapeException(reason);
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
    }

    private async Task<ScrapeResult> StoreAsync(
        ScrapeConfig job, ScrapeTarget target, TimeSeriesDatabase database, ScrapeBody body, ScrapeException? failure, ScrapeResult result, long started)
    {
        (IAppender appender, long timestampNs) = (database.Appender, Timestamps.FromDateTimeOffset(result.At));
        ScrapedSamples samples = context.Rent();
        WriteBatch batch = samples.BatchFor(appender);
        bool isStored = false;
        try
        {
            _series.Begin(job, appender, samples, timestampNs);
            string? warning = failure is null ? Read(job, body, samples, batch, out failure) : null;
            result = result with { Duration = context.Time.GetElapsedTime(started), IsUp = failure is null, Error = failure?.Message ?? warning };
            _series.AddMarkers(timestampNs, batch);
            string? rejection = AddReport(job, target, result, samples, failure?.Limit == "body_size_limit" ? -1 : body.Length, appender, batch);
            context.Metrics.CountWritten(batch);
            appender.Append(batch);
            bool hasMetadata = failure is null && metadata.Commit(database.Metadata);
            _series.AddExemplars(samples, database);
            bool hasExemplars = samples.Exemplars.Count > 0;
            Count(failure, samples);
            body.Dispose();
            await appender.WaitAsync(batch, Durability.Interval, CancellationToken.None).ConfigureAwait(false);
            isStored = true;
            await (hasMetadata ? database.Metadata.SaveAsync(CancellationToken.None).AsTask() : Task.CompletedTask).ConfigureAwait(false);
            await (hasExemplars ? database.Exemplars.SaveAsync(CancellationToken.None).AsTask() : Task.CompletedTask).ConfigureAwait(false);
            rejection ??= batch.Routed?.Errors is [var (series, reason), ..] ? $"the series {series} is rejected: {reason}" : null;
            return result.Error is null && rejection is not null ? result with { Error = rejection } : result;
        }
        finally
        {
            _series.End(isStored);
            context.Return(samples);
        }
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
            return warning ?? (samples.OutOfBoundsCount > 0
                ? $"{samples.OutOfBoundsCount} samples were ignored: their timestamps are beyond the retention, or more than 10 minutes ahead"
                : null);
        }
        catch (Exception error) when (error is ScrapeException or UnavailableException) // the latter if there is no memory for new series
        {
            failure = error as ScrapeException ?? new ScrapeException(error.Message);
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
        return _report.Add(appender, batch, samples.TimestampNs, values[.._reportCount]);
    }

    private void Count(ScrapeException? failure, ScrapedSamples samples)
    {
        if (failure is not null)
        {
            context.Metrics.Count(failure);
        }
        else if (_series.DuplicateCount + samples.OutOfBoundsCount > 0)
        {
            context.Metrics.Duplicates.Add(_series.DuplicateCount);
            context.Metrics.OutOfBounds.Add(samples.OutOfBoundsCount);
        }
    }
}
