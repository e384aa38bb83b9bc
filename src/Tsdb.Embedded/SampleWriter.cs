using System.Collections.Concurrent;
using System.Globalization;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage;

namespace Tsdb.Embedded;

/// <summary>Writes single samples and batches to the engine. Safe for concurrent use.</summary>
/// <param name="tenant">The tenant to write to.</param>
/// <param name="appender">The tenant's appender.</param>
/// <param name="limits">The label limits.</param>
/// <param name="retention">The retention period, reported when an older sample is rejected; null for unlimited.</param>
internal sealed class SampleWriter(TenantStore tenant, IAppender appender, LineProtocolOptions limits, TimeSpan? retention)
{
    private const int MaxIdleBatches = 16;

    private ConcurrentBag<WriteBatch> Idle { get; init; } = [];

    /// <summary>A writer for another tenant, which shares this one's buffers.</summary>
    public SampleWriter For(TenantStore other, IAppender itsAppender) => new(other, itsAppender, limits, retention) { Idle = Idle };

    /// <summary>Appends one sample; it is visible on return.</summary>
    public void Write(LabelSet labels, in Sample sample)
    {
        ArgumentNullException.ThrowIfNull(labels);
        CheckLimits(labels);
        CheckTime(labels, sample.TimestampNs, appender.OldestAcceptedTimestampNs);
        WriteBatch batch = Rent();
        batch.Add(appender.Resolve(labels.Canonical), sample.TimestampNs, sample.Value);
        appender.Append(batch);
        Return(batch);
    }

    /// <summary>Appends one histogram; it is visible on return.</summary>
    public void Write(LabelSet labels, long timestampNs, NativeHistogram histogram)
    {
        ArgumentNullException.ThrowIfNull(labels);
        HistogramArgument.Check(histogram);
        CheckLimits(labels);
        CheckTime(labels, timestampNs, appender.OldestAcceptedTimestampNs);
        WriteBatch batch = Rent();
        batch.AddHistogram(appender.Resolve(labels.Canonical), timestampNs, histogram);
        appender.Append(batch);
        Return(batch);
    }

    /// <summary>Appends a batch; it is visible on return.</summary>
    public void Write(SampleBatch samples)
    {
        WriteBatch batch = Rent();
        Append(samples, batch);
        Return(batch);
    }

    /// <summary>Appends a batch and waits for the requested durability.</summary>
    public async ValueTask WriteAsync(SampleBatch samples, Durability durability, CancellationToken cancellationToken)
    {
        WriteBatch batch = Rent();
        Append(samples, batch);
        await appender.WaitAsync(batch, durability, cancellationToken).ConfigureAwait(false);
        if (batch.Routed is { RejectedSeries: > 0 })
        {
            Reject("The tenant needs another series", tenant.MaxSeries.GetValueOrDefault(), nameof(tenant.MaxSeries));
        }

        Return(batch);
    }

    private void Append(SampleBatch samples, WriteBatch batch)
    {
        long oldestNs = appender.OldestAcceptedTimestampNs;
        LabelSet? previous = null;
        SeriesHandle series = default;
        foreach (SampleBatch.Entry entry in samples.Entries)
        {
            if (!ReferenceEquals(entry.Labels, previous))
            {
                CheckLimits(entry.Labels);
                series = appender.Resolve(entry.Labels.Canonical);
                previous = entry.Labels;
            }

            CheckTime(entry.Labels, entry.Sample.TimestampNs, oldestNs);
            if (entry.Histogram is { } histogram)
            {
                batch.AddHistogram(series, entry.Sample.TimestampNs, histogram);
            }
            else
            {
                batch.Add(series, entry.Sample.TimestampNs, entry.Sample.Value);
            }
        }

        appender.Append(batch);
    }

    private void CheckLimits(LabelSet labels)
    {
        ReadOnlySpan<byte> rest = labels.Canonical;
        int count = 0;
        while (!rest.IsEmpty)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref rest);
            count++;
            if (label.Name.Length > limits.MaxLabelNameBytes)
            {
                Reject($"A label name has {label.Name.Length} bytes", limits.MaxLabelNameBytes, nameof(limits.MaxLabelNameBytes));
            }

            if (label.Value.Length > limits.MaxLabelValueBytes)
            {
                Reject($"A label value has {label.Value.Length} bytes", limits.MaxLabelValueBytes, nameof(limits.MaxLabelValueBytes));
            }
        }

        if (count > limits.MaxLabels)
        {
            Reject($"The series has {count} labels", limits.MaxLabels, nameof(limits.MaxLabels));
        }

        if (count == 0)
        {
            throw new ArgumentException("A series needs at least one label.", nameof(labels));
        }
    }

    private void CheckTime(LabelSet labels, long timestampNs, long oldestNs)
    {
        if (timestampNs is < Timestamps.EarliestNs or > Timestamps.LatestNs)
        {
            throw new ArgumentOutOfRangeException(
                nameof(timestampNs),
                $"A sample of {labels} has the timestamp {timestampNs}; in nanoseconds it must be from {Timestamps.EarliestNs} to {Timestamps.LatestNs}.");
        }

        if (timestampNs < oldestNs)
        {
            RejectTooOld(labels, timestampNs, oldestNs);
        }
    }

    private void RejectTooOld(LabelSet labels, long timestampNs, long oldestNs)
    {
        // Derive the age from the applied bound, since the clock has advanced. Use 128 bits, since the timestamp is arbitrary.
        double retentionSeconds = new[] { retention, tenant.Retention }.Min().GetValueOrDefault().TotalSeconds;
        double ageSeconds = retentionSeconds + Math.Ceiling((double)((Int128)oldestNs - timestampNs) / 1e9);
        Reject(string.Create(CultureInfo.InvariantCulture, $"A sample of {labels} is {ageSeconds:F0} seconds old"), (long)retentionSeconds, "Retention");
    }

    private static void Reject(string what, long limit, string setting) => throw new LimitExceededException(what, limit, setting);

    // A failed batch is not returned to the pool, because its contents are unknown.
    private WriteBatch Rent() => Idle.TryTake(out WriteBatch? batch) ? batch : new WriteBatch(appender.ShardCount);

    private void Return(WriteBatch batch)
    {
        batch.Reset();
        if (Idle.Count < MaxIdleBatches)
        {
            Idle.Add(batch);
        }
    }
}
