using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.State;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Sends stored samples by time, where the WAL cannot provide them. Not thread-safe.</summary>
/// <remarks>
/// It remembers how far each series has been sent. A range that is read again after an interruption, and the WAL that overlaps the last range, then repeat no
/// samples, which a receiver may reject together with new ones.
/// </remarks>
internal sealed class StoredSamples(RemoteWriteContext context, EndpointStatistics statistics, Round round, RoundSender sender)
{
    private static readonly TimeSpan MaxStall = TimeSpan.FromMinutes(5); // an open cursor keeps memtables and blocks from being freed

    private Dictionary<ulong, long> _sentThroughNs = [];
    private long _fromNs;

    /// <summary>Returns true if a sample was part of the last range.</summary>
    public bool HasSent(OutgoingSeries series, long timestampNs) =>
        _sentThroughNs.Count > 0 && timestampNs >= _fromNs && _sentThroughNs.TryGetValue(series.Id, out long throughNs) && timestampNs <= throughNs;

    /// <summary>Call once the WAL has been read beyond the last range.</summary>
    public void Forget() => _sentThroughNs = _sentThroughNs.Count > 0 ? [] : _sentThroughNs;

    /// <summary>Adds the exemplars among state records to the round, if the endpoint takes them.</summary>
    public void AddExemplars(IEnumerable<StateRecord> records, TimeRange range, ShardSet? shards)
    {
        foreach (StateRecord record in statistics.Config.SendsExemplars ? records : [])
        {
            if (record is { Kind: StateKind.Exemplar, Value: not null } && record.Tenant == context.Tenant.Tenant && record.IsIn(shards ?? ShardSet.All)
                && ExemplarFile.Read(record) is var exemplar && range.Contains(exemplar.TimestampNs))
            {
                round.Add(round.SeriesOf(exemplar.Series.Span), exemplar.TimestampNs, exemplar.Value, LabelSet.FromTrusted(exemplar.Labels.Span));
            }
        }
    }

    /// <summary>Sends the samples of a range. Returns false if the receiver took none for too long; the caller then repeats the range.</summary>
    public async Task<bool> TrySendAsync(TimeRange range, ShardSet? shards, CancellationToken cancellationToken)
    {
        using var stall = new CancellationTokenSource(MaxStall, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stall.Token, cancellationToken);
        var notes = new ReadingNotes();
        var selection = new SeriesSelection(context.Tenant.Tenant, context.Tenant.Stored([]), range) { Shards = shards, AsWritten = true, Notes = notes };
        _fromNs = range.MinTimeNs;
        try
        {
            using ISeriesCursor cursor = context.Storage.Stored.Series.Select(selection, either.Token);
            for (bool hasMore = true; hasMore;)
            {
                var read = new List<(ulong Series, long ThroughNs)>();
                while (!round.IsFull && (hasMore = cursor.MoveNext()))
                {
                    OutgoingSeries series = round.SeriesOf(cursor.Labels);
                    read.Add((series.Id, Read(series, cursor)));
                }

                AddExemplars(hasMore ? [] : context.Storage.Stored.State.List(StateKind.Exemplar), range, shards);
                await sender.SendAsync(round.Take(), either.Token).ConfigureAwait(false);
                read.ForEach(series => _sentThroughNs[series.Series] = series.ThroughNs);
                stall.CancelAfter(MaxStall);
            }
        }
        catch (OperationCanceledException) when (stall.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            round.Take();
            return false;
        }

        if (notes.Warnings is [string warning, ..])
        {
            statistics.Gap(range.MinTimeNs, warning);
        }

        return true;
    }

    // Returns the highest timestamp that has been read from the series.
    private long Read(OutgoingSeries series, ISeriesCursor cursor)
    {
        long throughNs = _sentThroughNs.GetValueOrDefault(series.Id, long.MinValue);
        long sentNs = throughNs;
        foreach (Sample sample in cursor.Columns.ReadSamples().Where(sample => sample.TimestampNs > sentNs))
        {
            round.Add(series, sample.TimestampNs, sample.Value);
            throughNs = sample.TimestampNs;
        }

        for (IHistogramReader histograms = cursor.Histograms; histograms.MoveNext();)
        {
            if (histograms.TimestampNs > sentNs)
            {
                round.Add(series, histograms.TimestampNs, 0, histograms.Read());
                throughNs = Math.Max(throughNs, histograms.TimestampNs);
            }
        }

        return throughNs;
    }
}
