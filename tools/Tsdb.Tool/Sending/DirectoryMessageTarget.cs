using Tsdb.Embedded;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;

namespace Tsdb.Tool.Sending;

/// <summary>Writes messages directly to a data directory that is not in use.</summary>
/// <param name="database">The database; owned by the target.</param>
/// <param name="stats">Receives counts and rejections.</param>
internal sealed class DirectoryMessageTarget(TimeSeriesDatabase database, SendStats stats) : IMessageTarget, IStoredTimes
{
    private static readonly RemoteWriteRequest Request = new(RemoteWriteVersion.V1, Durability.Interval);

    /// <inheritdoc/>
    public async Task WriteAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken)
    {
        RemoteWriteReport report = await database.WriteRemoteWriteAsync(message, Request, cancellationToken);
        if (!report.IsComplete)
        {
            stats.AddPartial([report.Message]);
        }
    }

    /// <inheritdoc/>
    public async Task<Dictionary<LabelSet, List<long>>> ReadTimesAsync(
        IReadOnlySet<LabelSet> series, long firstMs, long lastMs, CancellationToken cancellationToken)
    {
        var times = new Dictionary<LabelSet, List<long>>();
        (DateTimeOffset start, DateTimeOffset end) = (DateTimeOffset.FromUnixTimeMilliseconds(firstMs), DateTimeOffset.FromUnixTimeMilliseconds(lastMs));
        await foreach (Series stored in database.SelectAsync(IStoredTimes.SelectorOf(series), start, end, cancellationToken))
        {
            if (series.Contains(stored.Labels))
            {
                IEnumerable<long> timesNs = stored.Samples.Select(sample => sample.TimestampNs).Concat(stored.Histograms.Select(sample => sample.TimestampNs));
                times[stored.Labels] = [.. timesNs.Select(Timestamps.ToMilliseconds)];
            }
        }

        return times;
    }

    /// <inheritdoc/>
    public async Task CompleteAsync(CancellationToken cancellationToken) => await database.SyncAsync(cancellationToken);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => database.DisposeAsync();
}
