using System.Net;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Metadata;
using Tsdb.Storage.Threads;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>
/// Delivers a round: the samples that were read since the last one. Each series belongs to one of its concurrent lanes, and a round ends before the next
/// begins, so the series stay in order whatever the number of lanes. One round at a time.
/// </summary>
/// <param name="context">The shared parts.</param>
/// <param name="statistics">The endpoint's configuration and counters.</param>
/// <param name="draining">Once it is canceled, a failed request is not retried but ends the round with <see cref="OperationCanceledException"/>.</param>
internal sealed class RoundSender(RemoteWriteContext context, EndpointStatistics statistics, CancellationToken draining) : IDisposable
{
    private const int MaxSplits = 8; // the depth that divides the overlap of 2 minutes into seconds
    private const long MinSplitMs = 1_000;
    private const long AcceptedAgeMs = 3_600_000; // Prometheus rejects what is this much older than its newest sample

    private readonly EndpointClient _client = new(context.Services, statistics.Config);
    private readonly FamilyMetadata _metadata = new(context);

    private RemoteWriteConfig Config => statistics.Config;

    /// <summary>Completes when every sample has been accepted, or permanently rejected.</summary>
    public async Task SendAsync(IReadOnlyList<OutgoingSample> samples, CancellationToken cancellationToken)
    {
        if (samples.Count == 0)
        {
            return;
        }

        if (Config is { Version: RemoteWriteVersion.V2, Metadata.IsSent: true })
        {
            _metadata.Refresh();
        }

        statistics.Pending = samples.Count;
        statistics.HighestReadMs = Math.Max(statistics.HighestReadMs, samples.Max(sample => sample.TimestampMs));
        statistics.DesiredShards = ((samples.Count - 1) / Config.Queue.Capacity) + 1;
        int lanes = statistics.Shards = Math.Min(Math.Max(statistics.DesiredShards, Config.Queue.MinShards), Config.Queue.MaxShards);
        await Task.WhenAll(samples.GroupBy(sample => sample.Series.LabelsHash % (ulong)lanes).Select(lane => SendLaneAsync(lane, cancellationToken)))
            .ConfigureAwait(false);
        statistics.Pending = 0;
    }

    /// <summary>Sends all metadata in protocol 1.0. Failures are not retried, since it is sent periodically. May be called during a round.</summary>
    public async Task SendMetadataAsync(CancellationToken cancellationToken)
    {
        foreach (MetricMetadata[] families in _metadata.List().Chunk(Config.Metadata.MaxPerSend))
        {
            statistics.Attempt(OutgoingKind.Metadata, families.Length);
            if (await _client.PostAsync(RequestEncoder.EncodeMetadata(families), 0, cancellationToken).ConfigureAwait(false) is { Error: { } error })
            {
                statistics.Fail(OutgoingKind.Metadata, families.Length, error);
            }
        }
    }

    public void Dispose() => _client.Dispose();

    private async Task SendLaneAsync(IEnumerable<OutgoingSample> lane, CancellationToken cancellationToken)
    {
        var encoder = new RequestEncoder(Config.Version, _metadata.Find);

        // A receiver may reject a whole request for one sample that is not the newest of its series, so those go in requests of their own.
        ILookup<bool, OutgoingSample> byNewness = InTimeOrder(lane).ToLookup(Advance);
        foreach (OutgoingSample[] batch in byNewness[false].Chunk(Config.Queue.MaxSamplesPerSend).Concat(byNewness[true].Chunk(Config.Queue.MaxSamplesPerSend)))
        {
            await SendBatchAsync(encoder, batch, MaxSplits, cancellationToken).ConfigureAwait(false);
        }

        static bool Advance(OutgoingSample sample)
        {
            bool isNewest = sample.Kind != OutgoingKind.Exemplars && sample.TimestampMs > sample.Series.NewestMs;
            sample.Series.NewestMs = isNewest ? sample.TimestampMs : sample.Series.NewestMs;
            return isNewest || sample.Kind == OutgoingKind.Exemplars;
        }
    }

    // A receiver takes one sample per series and millisecond. The last one wins, as in this database.
    private List<OutgoingSample> InTimeOrder(IEnumerable<OutgoingSample> lane)
    {
        var ordered = new List<OutgoingSample>();
        var lastOf = new Dictionary<ulong, int>();
        foreach (OutgoingSample sample in lane.OrderBy(sample => sample.TimestampMs))
        {
            if (sample.Kind == OutgoingKind.Exemplars)
            {
                ordered.Add(sample);
            }
            else if (lastOf.TryGetValue(sample.Series.LabelsHash, out int last) && ordered[last].TimestampMs == sample.TimestampMs)
            {
                statistics.Drop(ordered[last].Kind, "same_timestamp", "a series has several samples in one millisecond");
                ordered[last] = sample;
            }
            else
            {
                lastOf[sample.Series.LabelsHash] = ordered.Count;
                ordered.Add(sample);
            }
        }

        return ordered;
    }

    private async Task SendBatchAsync(RequestEncoder encoder, OutgoingSample[] batch, int splits, CancellationToken cancellationToken)
    {
        var backoff = new Backoff(Config.Queue.MinBackoff, Config.Queue.MaxBackoff);
        byte[]? body = null;
        for (int attempt = 0; ; attempt++)
        {
            OutgoingSample[] young = WithoutExpired(batch);
            if (young.Length == 0)
            {
                return;
            }

            body = body is null || young.Length < batch.Length ? encoder.Encode(young) : body;
            batch = young;
            KeyValuePair<OutgoingKind, int>[] counts = [.. batch.CountBy(sample => sample.Kind)];
            Array.ForEach(counts, count => statistics.Attempt(count.Key, count.Value));
            statistics.Transmit(body.Length);
            EndpointClient.Response response = await _client.PostAsync(body, attempt, cancellationToken).ConfigureAwait(false);
            if (!response.IsRetried)
            {
                if (splits > 0 && FindSplit(batch, response) is int split)
                {
                    await SendBatchAsync(encoder, batch[..split], splits - 1, cancellationToken).ConfigureAwait(false);
                    await SendBatchAsync(encoder, batch[split..], splits - 1, cancellationToken).ConfigureAwait(false);
                }
                else
                {
                    Record(response, counts, batch[^1].TimestampMs);
                }

                return;
            }

            Array.ForEach(counts, count => statistics.Retry(count.Key, count.Value, response.Error!));
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, draining);
            await Task.Delay(response.RetryAfter ?? backoff.After(attempt + 1), context.Time, either.Token).ConfigureAwait(false);
        }
    }

    private OutgoingSample[] WithoutExpired(OutgoingSample[] batch)
    {
        long limitMs = (long)Config.Queue.SampleAgeLimit.TotalMilliseconds;
        long oldestMs = limitMs > 0 ? context.Time.GetUtcNow().ToUnixTimeMilliseconds() - limitMs : long.MinValue;
        int expired = 0;
        for (; expired < batch.Length && batch[expired].TimestampMs < oldestMs; expired++)
        {
            statistics.Drop(batch[expired].Kind, "too_old", "it is older than sample_age_limit");
        }

        return expired == 0 ? batch : batch[expired..];
    }

    // In protocol 1.0, Prometheus rejects a whole request for one sample that is older than the newest of its series. Repeated and backfilled samples are
    // such, so halving the time range separates them from the new ones.
    private int? FindSplit(OutgoingSample[] batch, EndpointClient.Response response)
    {
        (long firstMs, long lastMs) = (batch[0].TimestampMs, batch[^1].TimestampMs);
        return Config.Version == RemoteWriteVersion.V1 && response.Status == HttpStatusCode.BadRequest
            && lastMs - firstMs >= MinSplitMs && lastMs >= statistics.HighestSentMs - AcceptedAgeMs
            ? Array.FindIndex(batch, sample => sample.TimestampMs > firstMs + ((lastMs - firstMs) / 2))
            : null;
    }

    private void Record(EndpointClient.Response response, KeyValuePair<OutgoingKind, int>[] counts, long highestMs)
    {
        // A receiver that only knows protocol 1.0 reads a message of 2.0 as an empty one, and reports success.
        bool isV1 = Config.Version == RemoteWriteVersion.V1;
        string? error = response.Error ?? (isV1 || response.Written is not null ? null : "the response does not confirm protocol 2.0");
        foreach ((OutgoingKind kind, int count) in counts)
        {
            int written = !isV1 ? response.Written?[(int)kind] ?? 0 : error is null ? count : 0;
            statistics.Fail(kind, Math.Max(0, count - written), error ?? "the receiver did not store all of it");
        }

        if (error is null)
        {
            statistics.Deliver(highestMs);
        }
    }
}
