using System.Runtime.InteropServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Replication;

/// <summary>
/// Writes the records of another database's log to this one, whose shards may be others: the same samples in the same order. Used by one thread, for one
/// feed from its beginning.
/// </summary>
internal sealed class WalApplier
{
    private const int BatchSamples = 1 << 14; // small writes are joined to batches of so many

    private readonly IAppender _appender;
    private readonly WriteBatch _batch;
    private readonly WalDecoder _decoder;
    private long _reviewed;
    private bool _isInDoubt; // some series may have left memory since their handles were got

    /// <summary>Begins with a feed.</summary>
    /// <param name="appender">Where samples are written.</param>
    /// <param name="shardCount">The shards of the other database.</param>
    public WalApplier(IAppender appender, int shardCount)
    {
        _appender = appender;
        _batch = new WriteBatch(appender.ShardCount);
        _decoder = new WalDecoder(Enumerable.Range(0, shardCount).Select(_ => new ShardNames(this)));
        _reviewed = appender.ReviewHandles(since: 0).Moment;
    }

    /// <summary>Writes the samples of some records; they are visible, and on their way to the disk, when this returns.</summary>
    /// <param name="shard">The shard they are of.</param>
    /// <param name="records">Whole records.</param>
    /// <exception cref="CorruptionException">They are no records, or of series that none named.</exception>
    /// <exception cref="WalGoneException">A series left memory here: the feed has to begin anew, from the same place.</exception>
    /// <exception cref="UnavailableException">No writes are taken now; the same records may be applied again.</exception>
    public void Apply(int shard, ReadOnlySpan<byte> records)
    {
        _batch.ClearSamples(); // of a try that failed
        _decoder.Read(shard, records);
        Flush();
    }

    private void FlushFull()
    {
        if (_batch.Count >= BatchSamples)
        {
            Flush();
        }
    }

    private void Flush()
    {
        if (_batch.Count == 0)
        {
            return;
        }

        HandleReview review = _appender.ReviewHandles(_reviewed);
        _reviewed = review.Moment;
        _isInDoubt |= review.Trust != HandleTrust.Full;
        if (review.Trust == HandleTrust.None || (_isInDoubt && !AreKnown()))
        {
            throw new WalGoneException("series were idle here for so long that they left memory, and their names are needed again");
        }

        _appender.Append(_batch);
    }

    private bool AreKnown()
    {
        var series = new List<SeriesHandle>(_batch.Count);
        for (ushort shard = 0; shard < _batch.Shards.Length; shard++)
        {
            foreach (uint slot in _batch.Shards[shard].Series)
            {
                series.Add(new SeriesHandle(shard, new SeriesRef(slot)));
            }

            foreach (uint slot in _batch.Shards[shard].Histograms is { } histograms ? histograms.Series : [])
            {
                series.Add(new SeriesHandle(shard, new SeriesRef(slot)));
            }
        }

        return _appender.AreKnown(CollectionsMarshal.AsSpan(series));
    }

    /// <summary>What the slots of one shard stand for.</summary>
    private sealed class ShardNames(WalApplier applier) : IWalVisitor
    {
        private readonly PagedArray<SeriesHandle> _series = new();

        public void OnSeries(TenantId tenant, SequenceNumber sequence, uint slot, ReadOnlySpan<byte> canonicalLabels) =>
            _series.Add(slot) = applier._appender.Resolve(canonicalLabels);

        public void OnSamples(
            TenantId tenant, SequenceNumber sequence, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
        {
            for (int i = 0; i < slots.Length; i++)
            {
                applier._batch.Add(_series[slots[i]], timestampsNs[i], values[i]);
            }

            applier.FlushFull();
        }

        public void OnHistograms(TenantId tenant, SequenceNumber sequence, HistogramColumns histograms)
        {
            for (int i = 0; i < histograms.Count; i++)
            {
                applier._batch.AddHistogram(_series[histograms.Series[i]], histograms.TimestampsNs[i], histograms.EncodedAt(i));
            }
        }
    }
}
