using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.State;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Cluster.Moves;

/// <summary>Encodes the samples of some virtual shards as self-contained messages, from storage and from one WAL feed. Not thread-safe.</summary>
internal sealed class ShardSamples
{
    private readonly ShardSet _shards;
    private readonly SampleEncoder _encoder = new();
    private readonly WalDecoder _decoder;
    private readonly List<Samples> _full = [];
    private long _message; // the number of the message being built

    /// <summary>Creates an encoder.</summary>
    /// <param name="shards">The virtual shards.</param>
    /// <param name="writers">The number of WAL shards of the feed.</param>
    public ShardSamples(ShardSet shards, int writers)
    {
        _shards = shards;
        _decoder = new WalDecoder(Enumerable.Range(0, writers).Select(_ => new Visitor(this)));
    }

    /// <summary>The state records of these shards in the last part that was read.</summary>
    public List<StateRecord> State { get; } = [];

    /// <summary>Reads the stored samples of a time range.</summary>
    /// <exception cref="Model.Errors.CorruptionException">Some are corrupt.</exception>
    public IEnumerable<Samples> Read(ISeriesSource stored, TimeRange range, CancellationToken cancellationToken)
    {
        using ISeriesCursor cursor = stored.Select(new SeriesSelection([], range) { Shards = _shards, AsWritten = true }, cancellationToken);
        while (cursor.MoveNext())
        {
            var series = new Series(cursor.Labels.ToArray());
            foreach (Sample sample in cursor.Columns.ReadSamples())
            {
                _encoder.Add(HandleOf(series), sample.TimestampNs, sample.Value);
                if (_encoder.IsFull)
                {
                    yield return Take();
                }
            }

            while (cursor.Histograms.MoveNext())
            {
                if (!cursor.Histograms.ShadowedInteger.IsEmpty)
                {
                    _encoder.AddHistogram(HandleOf(series), cursor.Histograms.TimestampNs, cursor.Histograms.ShadowedInteger);
                }

                _encoder.AddHistogram(HandleOf(series), cursor.Histograms.TimestampNs, cursor.Histograms.Encoded);
                if (_encoder.IsFull)
                {
                    yield return Take();
                }
            }
        }

        if (!_encoder.IsEmpty)
        {
            yield return Take();
        }
    }

    /// <summary>Reads the records of the feed's next part.</summary>
    public Samples[] Read(WalPart part)
    {
        _full.Clear();
        State.Clear();
        foreach (ShardRecords records in part.Records)
        {
            _decoder.Read(records.Shard, records.Bytes.Span);
        }

        return _encoder.IsEmpty ? [.. _full] : [.. _full, Take()];
    }

    private Samples Take()
    {
        _message++;
        return _encoder.Take();
    }

    private SeriesHandle HandleOf(Series series)
    {
        if (series.Message != _message)
        {
            (series.Message, series.Handle) = (_message, _encoder.AddSeries(series.Labels));
        }

        return series.Handle;
    }

    private void KeepIfFull()
    {
        if (_encoder.IsFull)
        {
            _full.Add(Take());
        }
    }

    private sealed record Series(byte[] Labels)
    {
        public long Message { get; set; } = -1; // the last one that has its labels

        public SeriesHandle Handle { get; set; }
    }

    private sealed class Visitor(ShardSamples samples) : IWalVisitor
    {
        private readonly Dictionary<uint, Series> _series = []; // of the moving shards

        public bool NeedsRepeatedSeries => false;

        public void OnState(IReadOnlyList<StateRecord> records) => samples.State.AddRange(records.Where(record => record.IsIn(samples._shards)));

        public void OnSeries(TenantId tenant, SequenceNumber sequence, uint slot, ReadOnlySpan<byte> canonicalLabels)
        {
            if (ShardFilter.Includes(samples._shards, canonicalLabels))
            {
                _series[slot] = new Series(canonicalLabels.ToArray());
            }
        }

        public void OnSamples(TenantId tenant, SequenceNumber sequence, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
        {
            for (int i = 0; i < slots.Length; i++)
            {
                if (_series.TryGetValue(slots[i], out Series? series))
                {
                    samples._encoder.Add(samples.HandleOf(series), timestampsNs[i], values[i]);
                    samples.KeepIfFull();
                }
            }
        }

        public void OnOpaque(TenantId tenant, SequenceNumber sequence, HistogramColumns histograms)
        {
            for (int i = 0; i < histograms.Count; i++)
            {
                if (_series.TryGetValue(histograms.Series[i], out Series? series))
                {
                    samples._encoder.AddHistogram(samples.HandleOf(series), histograms.TimestampsNs[i], histograms.EncodedAt(i));
                    samples.KeepIfFull();
                }
            }
        }
    }
}
