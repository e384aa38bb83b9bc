using System.Buffers;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Groups;

/// <summary>Builds <see cref="Samples"/> messages of a bounded size, in the encoding of the WAL. Reusable; not thread-safe.</summary>
/// <remarks>A series is a handle whose shard is 0 for an index of the message's labels, or else 1 + the WAL shard of the receiver's own slot.</remarks>
internal sealed class SampleEncoder
{
    /// <summary>The most samples that may be added to a full message, to complete their row.</summary>
    public const int MaxRowSamples = 4096;

    private const int MaxBytes = 448 << 10; // of labels and histograms; gRPC pools a buffer of the next power of 2 for each call in flight

    private readonly List<ShardColumns> _runs = [];
    private readonly PackedLabels _series = new();
    private readonly List<StartZero> _startZeros = [];
    private int _count;
    private int _otherBytes; // of histograms and start zeros
    private bool _isLarge; // stored, because IsFull is read for each sample

    /// <summary>True if the message must be taken before another row is added.</summary>
    public bool IsFull => _count >= WalFormat.MaxSamplesPerRecord - MaxRowSamples || _isLarge;

    public bool IsEmpty => _count == 0;

    /// <summary>Adds labels in stored form, and returns their handle, which is valid until the message is taken.</summary>
    public SeriesHandle AddSeries(ReadOnlySpan<byte> labels)
    {
        _series.Add(labels);
        CheckSize();
        return new SeriesHandle(0, new SeriesRef((uint)_series.Count - 1));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(SeriesHandle series, long timestampNs, double value)
    {
        RunOf(series).Add(series.Series, timestampNs, value);
        _count++;
    }

    public void AddHistogram(SeriesHandle series, long timestampNs, ReadOnlySpan<byte> encoded)
    {
        RunOf(series).WithOpaque().Add(series.Series, timestampNs, encoded);
        _count++;
        _otherBytes += encoded.Length;
        CheckSize();
    }

    /// <summary>Adds a synthetic sample. They must precede the other samples of the message.</summary>
    public void AddSynthetic(SeriesHandle series, SyntheticSample sample, double value, ReadOnlySpan<byte> histogram)
    {
        if (sample.FirstSampleNs is not { } firstSampleNs)
        {
            RunOf(series).Synthetic.Add(sample with { Index = RunOf(series).Count, Slot = series.Series.Value });
            Add(series, sample.TimestampNs, value);
            return;
        }

        _startZeros.Add(new StartZero
        {
            Writer = series.Shard,
            Slot = series.Series.Value,
            StartNs = sample.TimestampNs,
            FirstSampleNs = firstSampleNs,
            Histogram = ByteString.CopyFrom(histogram),
        });
        _count++;
        _otherBytes += _startZeros[^1].CalculateSize();
        CheckSize();
    }

    /// <summary>Returns the message, and starts the next. Samples of the receiver's slots come before those with labels.</summary>
    public Samples Take()
    {
        var message = new Samples { Series = _series.Take(), StartZeros = { _startZeros } };
        _startZeros.Clear();
        for (int writer = _runs.Count - 1; writer >= 0; writer--)
        {
            ShardColumns run = _runs[writer];
            if (run.Count > 0)
            {
                ByteString floats = Encode(
                    WalSamplesPayload.MaxBytes(run.Count), buffer => WalSamplesPayload.Write(run.Series, run.TimestampsNs, run.Values, buffer));
                message.Runs.Add(new SampleRun { Writer = (uint)writer, Floats = floats, IfAbsent = (uint)run.Synthetic.Count });
            }

            for (int first = 0, count; run.Histograms is { } histograms && first < histograms.Count; first += count)
            {
                count = WalOpaquePayload.Plan(histograms, first, out int maxBytes);
                ByteString encoded = Encode(maxBytes, buffer => WalOpaquePayload.Write(histograms, first, count, buffer));
                message.Runs.Add(new SampleRun { Writer = (uint)writer, Histograms = encoded });
            }

            run.Clear();
        }

        (_count, _otherBytes, _isLarge) = (0, 0, false);
        return message;
    }

    private static ByteString Encode(int maxBytes, Func<byte[], int> write)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(maxBytes);
        ByteString encoded = ByteString.CopyFrom(buffer, 0, write(buffer));
        ArrayPool<byte>.Shared.Return(buffer);
        return encoded;
    }

    private void CheckSize() => _isLarge = _series.SizeBytes + _otherBytes >= MaxBytes;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ShardColumns RunOf(SeriesHandle series)
    {
        while (_runs.Count <= series.Shard)
        {
            _runs.Add(new ShardColumns());
        }

        return _runs[series.Shard];
    }
}
