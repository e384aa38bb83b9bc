using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Replication;

/// <summary>Appends existing samples to the WAL again, to restore them on replicas that deleted them. Safe for concurrent use.</summary>
/// <param name="appender">Receives the samples.</param>
/// <param name="clients">Blocks the writes of clients meanwhile, so that the rewrite cannot undo one.</param>
/// <param name="existing">The existing samples.</param>
/// <param name="deleter">Likewise blocks deletions.</param>
internal sealed class SampleRewriter(IAppender appender, AppendGate clients, ISeriesSource existing, SampleDeleter deleter)
{
    private const int MaxSamples = 1_000_000; // above this, a full resync is as fast
    private const int BatchSamples = 50_000;

    /// <summary>Rewrites the samples of a selector in a time range. Returns false if there are too many; a partial rewrite is harmless.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The storage is rejecting writes.</exception>
    public bool TryRun(IReadOnlyList<LabelMatcher> selector, TimeRange range, CancellationToken cancellationToken)
    {
        bool isComplete = false;
        deleter.Exclusively(() => clients.Pause(() => isComplete = TryWrite(new SeriesSelection(selector, range), cancellationToken)));
        return isComplete;
    }

    private bool TryWrite(SeriesSelection selection, CancellationToken cancellationToken)
    {
        var batch = new WriteBatch(appender.ShardCount);
        int count = 0;
        using ISeriesCursor cursor = existing.Select(selection, cancellationToken);
        while (cursor.MoveNext())
        {
            count += Add(batch, appender.Resolve(cursor.Labels), cursor);
            if (count > MaxSamples)
            {
                return false;
            }

            if (batch.Count >= BatchSamples)
            {
                appender.Append(batch);
                batch.Reset();
            }
        }

        appender.Append(batch);
        return true;
    }

    private static int Add(WriteBatch batch, SeriesHandle series, ISeriesCursor cursor)
    {
        int before = batch.Count;
        foreach (Sample sample in cursor.Columns.ReadSamples())
        {
            batch.Add(series, sample.TimestampNs, sample.Value);
        }

        while (cursor.Histograms.MoveNext())
        {
            if (cursor.Histograms.ShadowedInteger is { IsEmpty: false } integer)
            {
                batch.AddOpaque(series, cursor.Histograms.TimestampNs, integer);
            }

            batch.AddOpaque(series, cursor.Histograms.TimestampNs, cursor.Histograms.Encoded);
        }

        return batch.Count - before;
    }
}
