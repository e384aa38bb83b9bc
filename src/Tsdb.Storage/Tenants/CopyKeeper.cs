using System.Buffers;
using System.Collections.Concurrent;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Schema;

namespace Tsdb.Storage.Tenants;

/// <summary>Adds <see cref="ColocatedCopies"/> to a tenant's batches, so that no string replaces the only copy of a wide integer. Thread-safe.</summary>
/// <remarks>In a field that has both, each new integer gets one. An older integer gets it from the write of the string.</remarks>
/// <param name="stored">The appender for series in stored form.</param>
/// <param name="space">The tenant's main namespace.</param>
/// <param name="fields">Its fields with strings and integers.</param>
/// <param name="days">When they have wide numbers.</param>
internal sealed class CopyKeeper(EngineAppender stored, SeriesNamespace space, SharingFields fields, WideDays days)
{
    private const int MaxCachedLabels = 50_000;

    private readonly AppendGate _strings = new(); // paused for integers, so that none is stored between the lookup and the append of a string

    private ConcurrentDictionary<LabelSet, byte[]> Colocated => field ??= []; // by the labels of their floats

    /// <summary>Completes a batch with strings or wide integers, and calls an action that appends it.</summary>
    public void Append(WriteBatch batch, Action<WriteBatch> append)
    {
        if (batch.HasWideIntegers)
        {
            _strings.Pause(() => append(WithCopies(batch)));
            return;
        }

        _strings.Enter();
        try
        {
            append(WithCopies(batch));
        }
        finally
        {
            _strings.Leave();
        }
    }

    private static HashSet<long> DaysOf(WriteBatch batch)
    {
        HashSet<long> days = [];
        foreach (ShardColumns shard in batch.Shards)
        {
            foreach (long timestampNs in shard.Histograms is { } opaque ? opaque.TimestampsNs : [])
            {
                days.Add(WideDays.Of(timestampNs));
            }
        }

        return days;
    }

    private WriteBatch WithCopies(WriteBatch batch)
    {
        if (fields.Exist && (batch.HasWideIntegers || !days.AreEmpty(DaysOf(batch), CancellationToken.None)))
        {
            AddCopies(batch);
        }

        return batch;
    }

    private void AddCopies(WriteBatch batch)
    {
        List<(SharingSeries Series, long TimestampNs)> strings = [];
        List<(LabelSet Floats, long TimestampNs, byte[] Encoded)> integers = [];
        Dictionary<SeriesHandle, SharingSeries?> known = [];
        var labels = new ArrayBufferWriter<byte>();
        for (ushort shard = 0; shard < batch.Shards.Length; shard++)
        {
            for (int i = 0; batch.Shards[shard].Histograms is { } opaque && i < opaque.Count; i++)
            {
                if (Find(new SeriesHandle(shard, new SeriesRef(opaque.Series[i]))) is not { } series)
                {
                    continue;
                }

                if (OpaqueValue.IsInteger(opaque.EncodedAt(i)))
                {
                    integers.Add((series.Floats, opaque.TimestampsNs[i], opaque.EncodedAt(i).ToArray()));
                }
                else
                {
                    strings.Add((series, opaque.TimestampsNs[i]));
                }
            }
        }

        // The integers of the batch are last, since they overwrite the stored ones.
        foreach ((LabelSet floats, long timestampNs, byte[] encoded) in fields.FindCopies(strings, shards: null, CancellationToken.None).Concat(integers))
        {
            batch.AddOpaque(stored.Resolve(ColocatedWith(floats)), timestampNs, encoded);
        }

        SharingSeries? Find(SeriesHandle handle)
        {
            if (!known.TryGetValue(handle, out SharingSeries? series))
            {
                labels.ResetWrittenCount();
                known[handle] = series = stored.TryCopyLabels(handle, labels) ? fields.Find(labels.WrittenSpan) : null;
            }

            return series;
        }
    }

    private byte[] ColocatedWith(LabelSet floats)
    {
        if (!Colocated.TryGetValue(floats, out byte[]? labels))
        {
            if (Colocated.Count >= MaxCachedLabels)
            {
                Colocated.Clear();
            }

            Colocated[floats] = labels = ColocatedLabels.Of(space.Stored(floats.Canonical, []));
        }

        return labels;
    }
}
