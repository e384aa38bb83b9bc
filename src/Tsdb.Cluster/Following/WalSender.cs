using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Embedded;
using Tsdb.Model.Metadata;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Tenants;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>Streams writes and deletions to one replica as soon as they are durable, with a heartbeat every second. Single use.</summary>
/// <param name="database">The source database.</param>
/// <param name="steps">The response stream.</param>
/// <param name="term">This node's term.</param>
/// <param name="isAwaited">Returns true if writes wait for this replica.</param>
/// <param name="committed">Returns the high watermark; null if it is unknown.</param>
/// <param name="time">The clock.</param>
internal sealed class WalSender(
    TimeSeriesDatabase database, IServerStreamWriter<Step> steps, ulong term, Func<bool> isAwaited, Func<IReadOnlyList<WalPosition>?> committed,
    TimeProvider time)
{
    private const int MaxExemplarsPerStep = 10_000; // a few MB

    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);

    private HashSet<MetricMetadata> _families = []; // already sent, as is _catalog
    private Catalog? _catalog;
    private WalPosition[] _sent = [];
    private long? _metadataVersion;
    private long _exemplarOffset; // starts at the oldest; the replica drops duplicates
    private (DateTimeOffset Time, WalPosition[] Ends)? _heartbeat; // sent once the stream reaches these ends

    /// <summary>Streams until canceled.</summary>
    /// <param name="from">The start position.</param>
    /// <param name="cancellationToken">Canceled when the replica disconnects or the term ends.</param>
    /// <exception cref="WalGoneException">The WAL no longer contains the start position.</exception>
    public async Task RunAsync(IReadOnlyList<WalPosition> from, CancellationToken cancellationToken)
    {
        using WalFeed feed = database.Storage.Log.Read(from);
        _sent = [.. from];
        long lastHeartbeat = 0;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_heartbeat is null && (lastHeartbeat == 0 || time.GetElapsedTime(lastHeartbeat) >= HeartbeatInterval))
            {
                _heartbeat = (time.GetUtcNow(), database.Storage.Log.Ends);
                lastHeartbeat = time.GetTimestamp();
            }

            if (_heartbeat is { } heartbeat && WalMapping.IsReached(heartbeat.Ends, feed.Positions))
            {
                await SendAsync(CreateHeartbeat(heartbeat.Time, feed.Positions), cancellationToken).ConfigureAwait(false);
                _heartbeat = null;
            }

            if (feed.TryRead() is { } part)
            {
                cancellationToken.ThrowIfCancellationRequested(); // records after the end of a term belong to another primary
                await SendAsync(Messages.ToStep(part), cancellationToken).ConfigureAwait(false);
            }
            else if (!feed.Positions.SequenceEqual(_sent)) // skipped markers, whose acknowledgment writes may wait for
            {
                await SendAsync(new Step { Places = { feed.Positions.Select(Messages.ToMessage) } }, cancellationToken).ConfigureAwait(false);
            }
            else if (_heartbeat is null || !WalMapping.IsReached(_heartbeat.Value.Ends, feed.Positions))
            {
                await Task.WhenAny(feed.WaitAsync(), Task.Delay(HeartbeatInterval, time, cancellationToken)).ConfigureAwait(false);
            }
        }
    }

    // Fields and exemplars are stored before their samples, so they are sent no later than the samples.
    private async Task SendAsync(Step step, CancellationToken cancellationToken)
    {
        var catalog = Catalog.Of(database.Storage.Stored);
        step.IsAwaited = isAwaited();
        foreach (CatalogPart part in catalog.PartsSince(_catalog))
        {
            Step carrier = part.HasMore ? new Step { Places = { _sent.Select(Messages.ToMessage) }, IsAwaited = step.IsAwaited } : step;
            carrier.Catalog = part;
            carrier.Databases.Add(part.Databases);
            await (part.HasMore ? steps.WriteAsync(carrier, cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
        }

        (_sent, _catalog) = (Messages.ToPositions(step.Places), catalog);
        step.Exemplars.Add(database.Storage.Log.Exemplars.ReadNext(ref _exemplarOffset, MaxExemplarsPerStep).Select(Messages.ToMessage));
        await steps.WriteAsync(step, cancellationToken).ConfigureAwait(false);
    }

    // Metric metadata is small and rarely changes, so heartbeats carry its changes; it is not in the WAL.
    private Step CreateHeartbeat(DateTimeOffset completeThrough, WalPosition[] positions)
    {
        var step = new Step
        {
            CompleteThroughNs = Messages.ToNs(completeThrough),
            Term = term,
            Committed = { (committed() ?? []).Select(Messages.ToMessage) },
            Places = { positions.Select(Messages.ToMessage) },
        };
        StoredData stored = database.Storage.Stored;
        if (stored.Metadata.Version is var version && version != _metadataVersion)
        {
            IReadOnlyList<MetricMetadata> families = stored.Metadata.List();
            step.Families.AddRange(families.Where(family => !_families.Contains(family)).Select(Messages.ToMessage));
            (_families, _metadataVersion) = ([.. families], version);
        }

        return step;
    }
}
