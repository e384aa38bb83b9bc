using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Sending;
using Tsdb.Storage.State;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Sends the owed samples, which the WAL no longer provides. Not thread-safe.</summary>
/// <remarks>
/// It remembers how far each series of a range has been sent. A range that is read again after an interruption then repeats no samples, which a receiver may
/// reject together with new ones.
/// </remarks>
internal sealed class StoredSamples(RemoteWriteContext context, EndpointStatistics statistics, Round round, RoundSender sender)
{
    private static readonly TimeSpan MaxStall = TimeSpan.FromMinutes(5); // an open cursor keeps memtables and blocks from being freed

    private Dictionary<ulong, long> _sentThroughNs = [];
    private TimeRange _sent = TimeRange.None; // of an interrupted range

    /// <summary>The samples of the last open-ended range, which the WAL has too: those up to a write, from a timestamp on.</summary>
    public (SequenceNumber Through, long FromNs) Overlap { get; private set; }

    /// <summary>True if the last range had no samples.</summary>
    public bool WasEmpty { get; private set; }

    private TenantStore Tenant => context.Storage.Tenant(context.Tenant.Tenant);

    /// <summary>Returns the part of a range before its first sample.</summary>
    public TimeRange GapAtStart(CoveredRange owed, CancellationToken cancellationToken) =>
        FirstSample.GapBefore(FirstSample.In([Tenant.Series, Tenant.TypedSeries], owed, cancellationToken), owed.Range);

    /// <summary>Call for each range that becomes owed, whose samples may lie among those that were sent.</summary>
    public void OnOwed(CoveredRange owed)
    {
        if (!owed.Range.Intersect(_sent).IsEmpty)
        {
            Forget();
        }
    }

    /// <summary>Sends the samples of a range. Returns false if the receiver took none for too long; the caller then repeats the range.</summary>
    public async Task<bool> TrySendAsync(CoveredRange owed, ShardSet? shards, CancellationToken cancellationToken)
    {
        using var stall = new CancellationTokenSource(MaxStall, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stall.Token, cancellationToken);
        var notes = new ReadingNotes();
        var selection = new SeriesSelection(owed.Series.Matchers, owed.Range) { Shards = shards, AsWritten = true, Notes = notes };
        SequenceNumber through = context.Storage.Log.LastSequence;
        WasEmpty = true;
        if (owed.Range.MinTimeNs != _sent.MinTimeNs)
        {
            Forget();
        }

        try
        {
            using IReadPoint? point = Tenant.Series.TakeReadPoint(); // has the writes up to that number, and hides the later ones, which the WAL sends
            await SendAsync(Tenant.Series, selection with { ReadPoint = point }, stall, either.Token).ConfigureAwait(false);
            await SendAsync(Tenant.TypedSeries, selection with { ReadPoint = point }, stall, either.Token).ConfigureAwait(false);
            round.AddExemplars(statistics.Config.SendsExemplars ? context.Storage.Stored.State.List(StateKind.Exemplar) : [], owed.Range, shards);
            await sender.SendAsync(round.Take(), either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stall.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            round.Take();
            return false;
        }

        if (notes.Warnings is [string warning, ..])
        {
            statistics.Gap(owed.Range.MinTimeNs, warning);
        }

        Overlap = owed.Range.MaxTimeNs == long.MaxValue && owed.Series.Labels.IsEmpty ? (through, owed.Range.MinTimeNs) : Overlap;
        Forget();
        return true;
    }

    private void Forget() => (_sentThroughNs, _sent) = ([], TimeRange.None);

    private async Task SendAsync(ISeriesSource source, SeriesSelection selection, CancellationTokenSource stall, CancellationToken cancellationToken)
    {
        using ISeriesCursor cursor = source.Select(selection, cancellationToken);
        for (bool hasMore = true; hasMore;)
        {
            round.BeginRead(cancellationToken);
            var read = new List<(ulong Series, long ThroughNs)>();
            while (!round.IsFull && (hasMore = cursor.MoveNext()))
            {
                OutgoingSeries series = round.OwnSeries(cursor.Labels);
                if (Read(series, cursor) is { } throughNs)
                {
                    read.Add((series.Id, throughNs));
                }
            }

            WasEmpty &= read.Count == 0;
            await sender.SendAsync(round.Take(), cancellationToken).ConfigureAwait(false);
            foreach ((ulong series, long throughNs) in read)
            {
                _sentThroughNs[series] = throughNs;
                _sent = _sent.Hull(selection.Range with { MaxTimeNs = throughNs });
            }

            stall.CancelAfter(MaxStall);
        }
    }

    // Returns the highest timestamp that has been read from the series; null for none.
    private long? Read(OutgoingSeries series, ISeriesCursor cursor)
    {
        long sentNs = _sentThroughNs.GetValueOrDefault(series.Id, long.MinValue);
        long throughNs = sentNs;
        foreach (Sample sample in cursor.Columns.ReadSamples().Where(sample => sample.TimestampNs > sentNs))
        {
            round.Add(series, sample.TimestampNs, sample.Value);
            throughNs = sample.TimestampNs;
        }

        for (IHistogramReader opaque = cursor.Histograms; opaque.MoveNext();)
        {
            if (opaque.TimestampNs > sentNs)
            {
                round.Add(series, opaque.TimestampNs, opaque.Encoded);
                throughNs = Math.Max(throughNs, opaque.TimestampNs);
            }
        }

        return throughNs > sentNs ? throughNs : null;
    }
}
