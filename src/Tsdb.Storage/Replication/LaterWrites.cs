using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Replication;

/// <summary>Finds which of some samples this database has written since a position of its WAL. Not thread-safe.</summary>
internal sealed class LaterWrites : IDisposable
{
    private readonly Func<CancellationToken, ValueTask> _sync;
    private readonly HashSet<(LabelSet Series, long TimestampNs)> _unwritten;
    private readonly HashSet<(LabelSet Series, long TimestampNs)> _withoutIntegers;
    private readonly WalFeed _feed;
    private readonly WalDecoder _decoder;

    /// <param name="log">The WAL.</param>
    /// <param name="sync">Makes it durable, and so readable.</param>
    /// <param name="since">The position.</param>
    /// <param name="samples">The series and times to look for.</param>
    /// <exception cref="WalGoneException">The WAL no longer contains the position.</exception>
    public LaterWrites(WalSource log, Func<CancellationToken, ValueTask> sync, IReadOnlyList<WalPosition> since, IEnumerable<(LabelSet, long)> samples)
    {
        (_sync, _unwritten) = (sync, [.. samples]);
        _withoutIntegers = [.. _unwritten];
        _feed = since.Count == log.Ends.Length ? log.Read(since) : throw new WalGoneException("the shard count has changed");
        _decoder = new WalDecoder(since.Select(_ => new LabeledSampleVisitor(OnSample)));
    }

    /// <summary>Reads the WAL up to its present end; the next call resumes there. Blocks.</summary>
    /// <exception cref="WalGoneException">The WAL no longer contains the position.</exception>
    public void Read(CancellationToken cancellationToken)
    {
        _sync(cancellationToken).AsTask().GetAwaiter().GetResult();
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

    /// <summary>Like <see cref="Include"/>, but only the exact copy of an integer counts.</summary>
    public bool IncludeInteger(LabelSet series, long timestampNs) => !_withoutIntegers.Contains((series, timestampNs));

    public void Dispose() => _feed.Dispose();

    private void OnSample(LabelSet series, long timestampNs, double value, ReadOnlySpan<byte> encoded)
    {
        _unwritten.Remove((series, timestampNs));
        if (OpaqueValue.IsInteger(encoded))
        {
            _withoutIntegers.Remove((series, timestampNs));
        }
    }
}
