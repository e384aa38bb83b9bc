using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.Replication;
using Tsdb.Storage.State;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Sending;

/// <summary>Reads the durable samples of the WAL into a sender's sink. Not thread-safe.</summary>
/// <remarks>The group that took a sample from a client sends it, even if it has given the series away since. So the copies of a move are skipped.</remarks>
/// <typeparam name="TSeries">What the sender keeps for each series.</typeparam>
internal sealed class WalSampleReader<TSeries> : IDisposable
    where TSeries : class
{
    private const int SpareSeries = 100_000;

    private readonly ISampleSink<TSeries> _sink;
    private readonly WalFeed _feed;
    private readonly WalDecoder _decoder;
    private long _seriesCount;
    private long? _initialSeriesCount;

    public WalSampleReader(WalSource wal, IReadOnlyList<WalPosition> from, ISampleSink<TSeries> sink)
    {
        _sink = sink;
        _feed = wal.ReadSmallParts(from);
        _decoder = new WalDecoder(from.Select(_ => new Visitor(this)));
    }

    /// <summary>The samples that were sent from storage, and are skipped: those up to a write, from a timestamp on.</summary>
    public (SequenceNumber Through, long FromNs) Skipped { private get; init; }

    /// <summary>The position after what has been read.</summary>
    public WalPosition[] Positions => _feed.Positions;

    /// <summary>The size of all records that have been read.</summary>
    public long BytesRead { get; private set; }

    /// <summary>True if it has seen so many new series that it should be replaced, which is the only way to forget those that have ended.</summary>
    public bool IsBloated => _seriesCount > (2 * _initialSeriesCount) + SpareSeries;

    /// <summary>Reads until the sink is full. Returns true if it reached the end of the WAL.</summary>
    /// <exception cref="WalGoneException">The next records are deleted, corrupt or unreadable.</exception>
    public bool Read(CancellationToken cancellationToken)
    {
        try
        {
            return ReadParts(cancellationToken);
        }
        catch (Exception error) when (error is CorruptionException or IOException)
        {
            throw new WalGoneException(error.Message);
        }
    }

    public void Dispose() => _feed.Dispose();

    private bool ReadParts(CancellationToken cancellationToken)
    {
        while (!_sink.IsFull)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_feed.TryRead() is not { } part)
            {
                _initialSeriesCount ??= _seriesCount;
                return true;
            }

            if (part.Deletion is { } deletion)
            {
                _sink.OnDeletion(deletion);
            }

            foreach (ShardRecords records in part.Records)
            {
                _decoder.Read(records.Shard, records.Bytes.Span);
                BytesRead += records.Bytes.Length;
            }
        }

        return false;
    }

    private sealed class Visitor(WalSampleReader<TSeries> owner) : IWalVisitor
    {
        private readonly Dictionary<uint, TSeries> _series = []; // those that are sent

        public bool NeedsRepeatedSeries => false;

        public void OnState(IReadOnlyList<StateRecord> records) => owner._sink.OnState(records);

        public void OnSeries(TenantId tenant, SequenceNumber sequence, uint slot, ReadOnlySpan<byte> canonicalLabels)
        {
            if (owner._sink.SeriesOf(canonicalLabels) is { } series)
            {
                _series[slot] = series;
                owner._seriesCount++;
            }
        }

        public void OnSamples(TenantId tenant, SequenceNumber sequence, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
        {
            for (int i = 0; i < slots.Length; i++)
            {
                if (Find(tenant, sequence, slots[i], timestampsNs[i]) is { } series)
                {
                    owner._sink.Add(series, timestampsNs[i], values[i]);
                }
            }
        }

        public void OnOpaque(TenantId tenant, SequenceNumber sequence, HistogramColumns opaque)
        {
            for (int i = 0; i < opaque.Count; i++)
            {
                if (Find(tenant, sequence, opaque.Series[i], opaque.TimestampsNs[i]) is { } series)
                {
                    owner._sink.Add(series, opaque.TimestampsNs[i], opaque.EncodedAt(i));
                }
            }
        }

        private TSeries? Find(TenantId tenant, SequenceNumber sequence, uint slot, long timestampNs) =>
            tenant.Value == WalFormat.MovedTenant || (sequence <= owner.Skipped.Through && timestampNs >= owner.Skipped.FromNs)
                ? null
                : _series.GetValueOrDefault(slot);
    }
}
