using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Google.Protobuf;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;

namespace Tsdb.Cluster.Routing;

/// <summary>Builds the messages of a pending write for one shard group. Reusable; not thread-safe.</summary>
internal sealed class WriteSplitter
{
    private const int MaxOperationBytes = 2 << 20;
    private const int MaxRowBytes = 8 << 20; // of strings, well below the limit of a message

    private readonly SampleEncoder _encoder = new();
    private readonly Dictionary<uint, SeriesHandle> _labeled = []; // the series whose labels are in the current message, in that order
    private readonly PackedLabels _operands = new(); // the series of the current message's operations
    private readonly ArrayBufferWriter<byte> _scratch = new(512);

    /// <summary>Returns the messages in the order in which they must be applied, each with the series whose slots the owner will report.</summary>
    /// <param name="pending">The write.</param>
    /// <param name="shards">The virtual shards of the group.</param>
    /// <param name="owner">The database whose slots stand in for labels where they are known; null to send all labels.</param>
    /// <remarks>Each is built when it is needed: the labels of a large request of new series can be several times its size.</remarks>
    public IEnumerable<(ShardWrite Message, uint[] Labeled)> Split(PendingWrite pending, ShardSet shards, KnownOwner? owner)
    {
        foreach (ShardWrite message in SplitOperations(pending, shards))
        {
            yield return (message, []);
        }

        // These come first, because the owner drops a start zero once it has the first sample.
        foreach ((Route route, SyntheticSample sample, double value, byte[] histogram) in pending.Synthetic.Where(one => shards.Contains(one.Route.Shard)))
        {
            _encoder.AddSynthetic(HandleOf(pending, sample.Slot, route, owner), sample, value, histogram);
            if (_encoder.IsFull)
            {
                yield return Take(owner);
            }
        }

        for (int bucket = 0; bucket < PendingWrite.BucketCount; bucket++)
        {
            for (int next = 0; shards.Words[bucket] != 0 && !TryAddSamples(pending, bucket, ref next, shards.Words[bucket], owner);)
            {
                yield return Take(owner);
            }
        }

        if (!_encoder.IsEmpty)
        {
            yield return Take(owner);
        }
    }

    // Returns false if the message is full; next is then the first sample that is left for the next message.
    private bool TryAddSamples(PendingWrite pending, int bucket, ref int next, ulong shards, KnownOwner? owner)
    {
        ReadOnlySpan<RoutedSample> samples = pending.SamplesIn(bucket);
        for (int i = next; i < samples.Length; i++)
        {
            ref readonly RoutedSample sample = ref samples[i];
            if (((shards >> sample.Route.Shard.Value) & 1) != 0)
            {
                Add(pending, sample, owner);
                if (_encoder.IsFull)
                {
                    next = i + 1 + CompleteRow(pending, sample, samples[(i + 1)..], owner);
                    return false;
                }
            }
        }

        return true;
    }

    // The owner applies each message at once, so the fields of a row must be in one. They are adjacent, with one virtual shard and time.
    private int CompleteRow(PendingWrite pending, in RoutedSample last, ReadOnlySpan<RoutedSample> rest, KnownOwner? owner)
    {
        (int count, int bytes) = (0, 0);
        foreach (ref readonly RoutedSample sample in rest[..Math.Min(rest.Length, SampleEncoder.MaxRowSamples)])
        {
            if (sample.Route.Shard != last.Route.Shard || sample.TimestampNs != last.TimestampNs || bytes > MaxRowBytes)
            {
                break;
            }

            Add(pending, sample, owner);
            (count, bytes) = (count + 1, bytes + (sample.IsFloat ? 0 : pending.OpaqueOf(sample).Length));
        }

        return count;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Add(PendingWrite pending, in RoutedSample sample, KnownOwner? owner)
    {
        SeriesHandle series = HandleOf(pending, sample.Series, sample.Route, owner);
        if (sample.IsFloat)
        {
            _encoder.Add(series, sample.TimestampNs, sample.Value);
        }
        else
        {
            _encoder.AddHistogram(series, sample.TimestampNs, pending.OpaqueOf(sample));
        }
    }

    private (ShardWrite Message, uint[] Labeled) Take(KnownOwner? owner)
    {
        uint[] labeled = [.. _labeled.Keys];
        _labeled.Clear();
        return (new ShardWrite { Samples = _encoder.Take(), Instance = owner?.Instance ?? 0 }, labeled);
    }

    // Once a series has its labels in a message it keeps using them, since those samples are applied last.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private SeriesHandle HandleOf(PendingWrite pending, uint series, Route route, KnownOwner? owner) =>
        route.Owner == owner?.Tag && (_labeled.Count == 0 || !_labeled.ContainsKey(series))
            ? new SeriesHandle((ushort)(1 + route.Writer), new SeriesRef(route.Slot))
            : LabeledHandleOf(pending, series);

    private SeriesHandle LabeledHandleOf(PendingWrite pending, uint series)
    {
        ref SeriesHandle handle = ref CollectionsMarshal.GetValueRefOrAddDefault(_labeled, series, out bool exists);
        return exists ? handle : handle = _encoder.AddSeries(pending.LabelsOf(series, _scratch));
    }

    private IEnumerable<ShardWrite> SplitOperations(PendingWrite pending, ShardSet shards)
    {
        var message = new ShardWrite();
        long bytes = 0;
        foreach ((uint series, _, byte[] operation) in pending.Operations.Where(deferred => shards.Contains(deferred.Route.Shard)))
        {
            _operands.Add(pending.LabelsOf(series, _scratch));
            message.Operations.Add(UnsafeByteOperations.UnsafeWrap(operation));
            if (_operands.SizeBytes + (bytes += operation.Length) >= MaxOperationBytes)
            {
                yield return WithOperands(message);
                (message, bytes) = (new ShardWrite(), 0);
            }
        }

        if (_operands.Count > 0)
        {
            yield return WithOperands(message);
        }
    }

    private ShardWrite WithOperands(ShardWrite message)
    {
        message.Samples = new Samples { Series = _operands.Take() };
        return message;
    }
}
