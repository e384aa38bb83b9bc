using Tsdb.Model.Labels;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Replication;

/// <summary>Finds which of some samples this database has written since a position of its WAL. Not thread-safe.</summary>
internal sealed class LaterWrites : IDisposable
{
    private readonly StorageEngine _storage;
    private readonly HashSet<(LabelSet Series, long TimestampNs)> _unwritten;
    private readonly WalFeed _feed;
    private readonly WalDecoder _decoder;

    /// <exception cref="WalGoneException">The WAL no longer contains the position.</exception>
    public LaterWrites(StorageEngine storage, IReadOnlyList<WalPosition> since, IEnumerable<(LabelSet Series, long TimestampNs)> samples)
    {
        (_storage, _unwritten) = (storage, [.. samples]);
        _feed = since.Count == storage.Log.Ends.Length ? storage.Log.Read(since) : throw new WalGoneException("the shard count has changed");
        _decoder = new WalDecoder(since.Select(_ => new LabeledSampleVisitor((series, timestampNs, _, _) => _unwritten.Remove((series, timestampNs)))));
    }

    /// <summary>Reads the WAL up to its present end; the next call resumes there. Blocks.</summary>
    /// <exception cref="WalGoneException">The WAL no longer contains the position.</exception>
    public void Read(CancellationToken cancellationToken)
    {
        _storage.SyncAsync(cancellationToken).AsTask().GetAwaiter().GetResult();
        while (_feed.TryRead() is { } part)
        {
            cancellationToken.ThrowIfCancellationRequested();
            foreach (ShardRecords records in part.Records)
            {
                _decoder.Read(records.Shard, records.Bytes.Span);
            }
        }
    }

    /// <summary>Returns true if one of the samples has been written in the WAL that was read.</summary>
    public bool Include(LabelSet series, long timestampNs) => !_unwritten.Contains((series, timestampNs));

    public void Dispose() => _feed.Dispose();
}
