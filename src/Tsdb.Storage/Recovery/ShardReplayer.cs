using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Tsdb.Storage.State;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Recovery;

/// <summary>Rebuilds a shard's series, under their previous slots, and its memtables from the WAL. Not thread-safe.</summary>
/// <remarks>
/// Uses no more memory than a running shard: full memtables are frozen, and when too many are waiting, the oldest is flushed through <paramref name="spill"/>.
/// Their WAL is not released, because later records may need its SERIES records. Replaying it after another crash yields identical samples.
/// </remarks>
/// <param name="newMemtable">Creates an empty memtable.</param>
/// <param name="spill">Flushes and releases a full memtable.</param>
internal sealed class ShardReplayer(Func<ShardMemtable> newMemtable, Action<FrozenMemtable, SeriesTable> spill) : IWalVisitor, ICheckpointVisitor
{
    private readonly SeriesTable _series = new();
    private readonly SlotMarks _logged = new();
    private readonly Dictionary<uint, uint> _aliases = []; // a slot whose series is in the table under an earlier one
    private readonly List<FrozenMemtable> _frozen = []; // oldest first
    private ShardMemtable _memtable = newMemtable();
    private uint[] _slots = []; // of a record whose slots have aliases
    private int _deleted; // the number of deletions applied, or reflected in the checkpoint
    private bool _hasHashes; // from the checkpoint
    private SequenceNumber _oldest; // of all samples, flushed or not
    private SequenceNumber _min;
    private SequenceNumber _max;

    /// <summary>The deletions in sequence order; each is applied between the writes before and after it.</summary>
    public IReadOnlyList<Tombstone> Deletions { private get; init; } = [];

    /// <summary>Receives the state records.</summary>
    public StateLog? State { private get; init; }

    /// <summary>The number of samples replayed, including those from a checkpoint.</summary>
    public long SampleCount { get; private set; }

    /// <summary>The slots defined by the checkpoint, which samples in the WAL tail may use.</summary>
    public SlotSet CheckpointSlots { get; } = new();

    /// <summary>The last write guaranteed to be in the checkpoint; 0 without one.</summary>
    public SequenceNumber CheckpointSequence { get; private set; }

    /// <summary>A slot above all that have been replayed.</summary>
    public uint NextSlot => _series.NextSlot;

    /// <summary>The writes of release 0.6.0 that may be incomplete.</summary>
    public ReplayedIntents Intents { get; } = new();

    /// <inheritdoc/>
    public bool NeedsRepeatedSeries => false;

    /// <inheritdoc/>
    public void OnState(IReadOnlyList<StateRecord> records) => State?.Apply(records);

    /// <inheritdoc/>
    public void OnIntent(IntentPayload intent) => Intents.OnIntent(intent);

    /// <inheritdoc/>
    public void OnHeader(in CheckpointHeader header)
    {
        Intents.OnSamples(header.LastSequence, count: 0);
        CheckpointSequence = header.LastSequence;
        _oldest = header.MinSequence;
        _min = header.MinSequence;
        _max = header.LastSequence;
        _series.NextSlot = header.NextSlot;
        while (_deleted < Deletions.Count && Deletions[_deleted].Sequence < header.LastSequence)
        {
            _deleted++; // applied before the checkpoint started; reapplying it would delete later samples
        }
    }

    /// <inheritdoc/>
    public bool OnSeries(uint slot, ReadOnlySpan<byte> canonicalLabels)
    {
        CheckpointSlots.Add(slot);
        return _logged.TryMark(slot) && _series.Restore(slot, canonicalLabels) == slot;
    }

    /// <inheritdoc/>
    public bool OnPair(LabelView label) => _series.TryRestorePair(label);

    /// <inheritdoc/>
    public void OnLabelSet(uint slot, ReadOnlySpan<byte> pairs)
    {
        CheckpointSlots.Add(slot);
        _logged.TryMark(slot);
        _series.RestoreEncoded(slot, pairs);
    }

    /// <inheritdoc/>
    public bool OnHash(uint slot, uint hash)
    {
        if (!_hasHashes)
        {
            _hasHashes = true;
            _series.Identities.Reserve(_series.Count);
        }

        _series.Identities.Add(hash, slot);
        return true;
    }

    /// <inheritdoc/>
    public bool OnChunk(uint slot, in ChunkSlice chunk, bool isLast)
    {
        SampleCount += chunk.Count;
        return _memtable.TryRestore(slot, chunk, isLast);
    }

    /// <inheritdoc/>
    public bool OnOpaque(HistogramColumns opaque)
    {
        _memtable.Append(opaque);
        SampleCount += opaque.Count;
        return true;
    }

    /// <summary>Frees the memory of a failed load.</summary>
    public void Discard() => _memtable.Release();

    /// <inheritdoc/>
    public void OnSeries(TenantId tenant, SequenceNumber sequence, uint slot, ReadOnlySpan<byte> canonicalLabels)
    {
        if (!_logged.TryMark(slot))
        {
            return;
        }

        uint used = _series.Restore(slot, canonicalLabels);
        if (used != slot)
        {
            _aliases.Add(slot, used);
        }
    }

    /// <inheritdoc/>
    public void OnSamples(
        TenantId tenant, SequenceNumber sequence, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
    {
        Prepare(sequence);
        _memtable.Append(_aliases.Count == 0 ? slots : Used(slots), timestampsNs, values);
        SampleCount += slots.Length;
        Intents.OnSamples(sequence, slots.Length);
    }

    /// <inheritdoc/>
    public void OnOpaque(TenantId tenant, SequenceNumber sequence, HistogramColumns opaque)
    {
        Prepare(sequence);
        _memtable.Append(_aliases.Count == 0 ? opaque : WithSlotsUsed(opaque));
        SampleCount += opaque.Count;
        Intents.OnSamples(sequence, opaque.Count);
    }

    /// <summary>Returns the shard's state after replay.</summary>
    /// <param name="firstFreeSlot">The MANIFEST's next slot: the lowest slot available for new series.</param>
    /// <param name="log">The extent of the WAL.</param>
    public RecoveredShard Finish(uint firstFreeSlot, WalExtent log)
    {
        _series.CompleteRestore();
        DeleteBefore(new SequenceNumber(ulong.MaxValue));
        _series.NextSlot = Math.Max(_series.NextSlot, firstFreeSlot);
        return new RecoveredShard(_series, _logged, [.. _frozen], _memtable, _min, _max, _oldest, log.FirstSegment, log.LogBytes, log.TailBytes);
    }

    private void Prepare(SequenceNumber sequence)
    {
        DeleteBefore(sequence);
        if (_memtable.IsFull)
        {
            Freeze();
        }

        _oldest = _oldest.Value == 0 ? sequence : _oldest;
        _min = _min.Value == 0 ? sequence : _min;
        _max = sequence;
    }

    private void DeleteBefore(SequenceNumber sequence)
    {
        for (; _deleted < Deletions.Count && Deletions[_deleted].Sequence < sequence; _deleted++)
        {
            var slots = new PostingBuffer();
            SeriesSelector.Select(_series, Deletions[_deleted].Matchers, slots);
            ShardFilter.Apply(_series, Deletions[_deleted].Shards, slots);
            foreach (ShardMemtable memtable in _frozen.Select(frozen => frozen.Memtable).Append(_memtable))
            {
                memtable.Delete(slots.Items, Deletions[_deleted].Range);
            }
        }
    }

    private HistogramColumns WithSlotsUsed(HistogramColumns opaque)
    {
        var renamed = new HistogramColumns();
        for (int i = 0; i < opaque.Count; i++)
        {
            uint slot = opaque.Series[i];
            renamed.Add(new SeriesRef(_aliases.GetValueOrDefault(slot, slot)), opaque.TimestampsNs[i], opaque.EncodedAt(i));
        }

        return renamed;
    }

    private ReadOnlySpan<uint> Used(ReadOnlySpan<uint> slots)
    {
        if (_slots.Length < slots.Length)
        {
            _slots = new uint[slots.Length];
        }

        for (int i = 0; i < slots.Length; i++)
        {
            _slots[i] = _aliases.GetValueOrDefault(slots[i], slots[i]);
        }

        return _slots.AsSpan(0, slots.Length);
    }

    private void Freeze()
    {
        if (_frozen.Count == Shard.MaxFrozenMemtables)
        {
            spill(_frozen[0], _series);
            _frozen.RemoveAt(0);
        }

        _frozen.Add(new FrozenMemtable(_memtable, _min, _max, FirstSegmentKept: 0));
        _memtable = newMemtable();
        _min = default;
        _max = default;
    }
}
