using Tsdb.Model.Histograms;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Replication;
using Tsdb.Storage.State;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Reads the tenant's samples from the WAL into a round. Deletions are skipped: the protocol has none. Not thread-safe.</summary>
/// <remarks>The group that took a sample from a client sends it, even if it has given the series away since. So the copies of a move are skipped.</remarks>
internal sealed class WalSamples : IDisposable
{
    private const int SpareSeries = 100_000;

    private readonly RemoteWriteContext _context;
    private readonly Round _round;
    private readonly StoredSamples _stored;
    private readonly WalFeed _feed;
    private readonly WalDecoder _decoder;
    private long _seriesCount;
    private long? _initialSeriesCount;

    public WalSamples(RemoteWriteContext context, IReadOnlyList<WalPosition> from, Round round, StoredSamples stored)
    {
        (_context, _round, _stored) = (context, round, stored);
        _feed = context.Storage.Log.Read(from);
        _decoder = new WalDecoder(from.Select(_ => new Visitor(this)));
    }

    /// <summary>The position after what has been read.</summary>
    public WalPosition[] Positions => _feed.Positions;

    /// <summary>True if it has seen so many new series that it should be replaced, which is the only way to forget those that have ended.</summary>
    public bool IsBloated => _seriesCount > (2 * _initialSeriesCount) + SpareSeries;

    /// <summary>Reads until the round is full. Returns true if it reached the end of the WAL.</summary>
    /// <exception cref="WalGoneException">The WAL no longer has the next records.</exception>
    public bool Read(CancellationToken cancellationToken)
    {
        while (!_round.IsFull)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_feed.TryRead() is not { } part)
            {
                _initialSeriesCount ??= _seriesCount;
                return true;
            }

            foreach (ShardRecords records in part.Records)
            {
                _decoder.Read(records.Shard, records.Bytes.Span);
            }
        }

        return false;
    }

    public void Dispose() => _feed.Dispose();

    private sealed class Visitor(WalSamples owner) : IWalVisitor
    {
        private readonly Dictionary<uint, OutgoingSeries> _series = []; // of the tenant

        public bool NeedsRepeatedSeries => false;

        public void OnState(IReadOnlyList<StateRecord> records) => owner._stored.AddExemplars(records, TimeRange.All, shards: null);

        public void OnSeries(TenantId tenant, SequenceNumber sequence, uint slot, ReadOnlySpan<byte> canonicalLabels)
        {
            if (owner._context.IsTenants(canonicalLabels))
            {
                _series[slot] = owner._round.SeriesOf(canonicalLabels);
                owner._seriesCount++;
            }
        }

        public void OnSamples(TenantId tenant, SequenceNumber sequence, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
        {
            for (int i = 0; i < slots.Length; i++)
            {
                if (Find(tenant, slots[i], timestampsNs[i]) is { } series)
                {
                    owner._round.Add(series, timestampsNs[i], values[i]);
                }
            }
        }

        public void OnOpaque(TenantId tenant, SequenceNumber sequence, HistogramColumns histograms)
        {
            for (int i = 0; i < histograms.Count; i++)
            {
                if (Find(tenant, histograms.Series[i], histograms.TimestampsNs[i]) is { } series)
                {
                    owner._round.Add(series, histograms.TimestampsNs[i], 0, HistogramCodec.TryRead(histograms.EncodedAt(i), out NativeHistogram? histogram)
                        ? histogram
                        : throw new WalGoneException("the WAL has an invalid histogram"));
                }
            }
        }

        private OutgoingSeries? Find(TenantId tenant, uint slot, long timestampNs) =>
            tenant.Value != WalFormat.MovedTenant && _series.TryGetValue(slot, out OutgoingSeries? series)
            && !owner._stored.HasSent(series, timestampNs) ? series : null;
    }
}
