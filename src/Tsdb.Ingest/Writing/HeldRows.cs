using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Text;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Writing;

/// <summary>
/// An appender that holds back the rows of a text, so that their times can change before they are written. Its parser must append after each row, and have a
/// series cache of its own. Not thread-safe.
/// </summary>
/// <remarks>A batch is one row, unless all its samples are of one series, as those of a JSON line: then each sample is a row.</remarks>
/// <param name="engine">Resolves the series, and receives the rows.</param>
/// <param name="reserveMemory">Called with the bytes that a row takes; null for no budget.</param>
internal sealed class HeldRows(IAppender engine, Action<long>? reserveMemory = null) : IAppender
{
    private const int RowBytes = 48; // these three include spare capacity
    private const int SampleBytes = 56;
    private const int SeriesBytes = 256; // with the entry in the parser's cache
    private const int OpaqueBytesPerAppend = 2 << 20;

    private static readonly byte[] FieldLabel = Encoding.UTF8.GetBytes(SchemaNames.FieldLabel);

    private readonly Dictionary<SeriesHandle, (ulong Group, ulong Series)> _hashes = [];
    private readonly List<(ulong Group, long TimeNs, int End)> _rows = [];
    private readonly List<HeldSample> _samples = [];
    private readonly List<ulong> _series = []; // for each sample
    private readonly ArrayBufferWriter<byte> _opaque = new();
    private readonly ArrayBufferWriter<byte> _group = new();
    private int _appendedRows;

    /// <summary>True if no row remains to be appended.</summary>
    public bool IsReleased => _appendedRows == _rows.Count;

    /// <summary>Whether any row was passed on.</summary>
    public bool HasAppended => _appendedRows > 0;

    /// <inheritdoc/>
    public TenantId Tenant => engine.Tenant;

    /// <inheritdoc/>
    public int ShardCount => engine.ShardCount;

    /// <inheritdoc/>
    public long OldestAcceptedTimestampNs => engine.OldestAcceptedTimestampNs;

    /// <summary>Returns an appender that resolves series in another namespace of the engine, for the same rows.</summary>
    public IAppender Beside(IAppender other) => new OtherNamespace(this, other);

    /// <inheritdoc/>
    public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels) => Remember(canonicalLabels, engine.Resolve(canonicalLabels));

    /// <inheritdoc/>
    public bool TryResolve(ReadOnlySpan<byte> canonicalLabels, out SeriesHandle series, [NotNullWhen(false)] out string? refusal) =>
        TryResolve(engine, canonicalLabels, out series, out refusal);

    /// <inheritdoc/>
    public void Append(WriteBatch batch)
    {
        (int first, int firstRow, int firstByte) = (_samples.Count, _rows.Count, _opaque.WrittenCount);
        bool isOneSeries = HasOneSeries(batch);
        for (int shard = 0; shard < batch.Shards.Length; shard++)
        {
            ShardColumns floats = batch.Shards[shard];
            for (int i = 0; i < floats.Count; i++)
            {
                Hold(new HeldSample(new SeriesHandle((ushort)shard, new SeriesRef(floats.Series[i])), floats.Values[i], 0, 0), floats.TimestampsNs[i]);
            }

            for (int i = 0; floats.Histograms is { } opaque && i < opaque.Count; i++)
            {
                ReadOnlySpan<byte> value = opaque.EncodedAt(i);
                var handle = new SeriesHandle((ushort)shard, new SeriesRef(opaque.Series[i]));
                Hold(new HeldSample(handle, 0, _opaque.WrittenCount, value.Length), opaque.TimestampsNs[i]);
                _opaque.Write(value);
            }
        }

        batch.ClearSamples();
        reserveMemory?.Invoke(((long)RowBytes * (_rows.Count - firstRow)) + ((long)SampleBytes * (_samples.Count - first))
            + (2L * (_opaque.WrittenCount - firstByte)));

        void Hold(HeldSample sample, long timeNs)
        {
            (ulong group, ulong series) = _hashes[sample.Series];
            if (isOneSeries || _rows.Count == firstRow || _rows[^1].TimeNs != timeNs)
            {
                _rows.Add((group, timeNs, 0));
            }

            _samples.Add(sample);
            _series.Add(series);
            CollectionsMarshal.AsSpan(_rows)[^1].End = _samples.Count;
        }
    }

    /// <inheritdoc/>
    public ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) =>
        engine.WaitAsync(batch, durability, cancellationToken);

    /// <summary>Gives each row, in order, the time that the visitor returns. Returns true if a time has changed.</summary>
    public bool Visit(RowVisitor visit)
    {
        (int start, bool hasChanged) = (0, false);
        foreach (ref (ulong Group, long TimeNs, int End) row in CollectionsMarshal.AsSpan(_rows))
        {
            long timeNs = visit(row.Group, row.TimeNs, CollectionsMarshal.AsSpan(_series)[start..row.End]);
            hasChanged |= timeNs != row.TimeNs;
            (row.TimeNs, start) = (timeNs, row.End);
        }

        return hasChanged;
    }

    /// <summary>Separates equal times and appends all rows. The caller waits for their durability, with the batch.</summary>
    public void Release(WriteBatch batch, int samplesPerAppend)
    {
        SeparateEqualTimes();
        AppendAll(batch, samplesPerAppend);
    }

    /// <summary>Like <see cref="Release"/>, but does not accumulate the samples for other nodes.</summary>
    public async ValueTask ReleaseAsync(WriteBatch batch, int samplesPerAppend, Durability durability, CancellationToken cancellationToken)
    {
        SeparateEqualTimes();
        while (!IsReleased)
        {
            AppendNext(batch, samplesPerAppend);
            if (engine is IRoutingAppender router)
            {
                await router.SendIfLargeAsync(batch, durability, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Appends all rows with their present times.</summary>
    public void AppendAll(WriteBatch batch, int samplesPerAppend)
    {
        while (!IsReleased)
        {
            AppendNext(batch, samplesPerAppend);
        }
    }

    /// <summary>Forgets the rows, but not their series.</summary>
    public void Clear()
    {
        _rows.Clear();
        _samples.Clear();
        _series.Clear();
        _opaque.ResetWrittenCount();
        _appendedRows = 0;
    }

    private static bool HasOneSeries(WriteBatch batch)
    {
        foreach (ShardColumns shard in batch.Shards)
        {
            ReadOnlySpan<uint> slots = shard.Count > 0 || shard.Histograms is null ? shard.Series : shard.Histograms.Series;
            if (!slots.IsEmpty)
            {
                return slots.Length == batch.Count && !slots.ContainsAnyExcept(slots[0]);
            }
        }

        return false;
    }

    private void SeparateEqualTimes()
    {
        var times = new RowTimes(reserveMemory);
        Visit(times.Note);
        Visit(times.Place);
    }

    private void AppendNext(WriteBatch batch, int maxSamples)
    {
        for (int bytes = 0; _appendedRows < _rows.Count && batch.Count < maxSamples && bytes < OpaqueBytesPerAppend; _appendedRows++)
        {
            (_, long timeNs, int end) = _rows[_appendedRows];
            foreach (HeldSample sample in CollectionsMarshal.AsSpan(_samples)[(_appendedRows == 0 ? 0 : _rows[_appendedRows - 1].End)..end])
            {
                bytes += sample.LengthBytes;
                if (sample.LengthBytes == 0)
                {
                    batch.Add(sample.Series, timeNs, sample.Value);
                }
                else
                {
                    batch.AddOpaque(sample.Series, timeNs, _opaque.WrittenSpan.Slice(sample.OffsetBytes, sample.LengthBytes));
                }
            }
        }

        engine.Append(batch);
    }

    private bool TryResolve(IAppender resolver, ReadOnlySpan<byte> labels, out SeriesHandle series, [NotNullWhen(false)] out string? refusal)
    {
        if (!resolver.TryResolve(labels, out series, out refusal))
        {
            return false;
        }

        Remember(labels, series);
        return true;
    }

    // Series are identified by their labels, because one series can have two handles after an eviction.
    private SeriesHandle Remember(ReadOnlySpan<byte> labels, SeriesHandle handle)
    {
        _group.ResetWrittenCount();
        for (ReadOnlySpan<byte> rest = labels; !rest.IsEmpty;)
        {
            ReadOnlySpan<byte> start = rest;
            LabelView label = CanonicalLabels.TakeFirst(ref rest);
            if (!label.Name.SequenceEqual(LabelNames.MetricNameUtf8) && !label.Name.SequenceEqual(FieldLabel))
            {
                _group.Write(start[..^rest.Length]);
            }
        }

        if (_hashes.TryAdd(handle, (KeyDigest.Of(_group.WrittenSpan).Low, KeyDigest.Of(labels).Low)))
        {
            reserveMemory?.Invoke(SeriesBytes);
        }

        return handle;
    }

    /// <summary>A float, or the position of an opaque value if the length is not 0.</summary>
    private readonly record struct HeldSample(SeriesHandle Series, double Value, int OffsetBytes, int LengthBytes);

    private sealed class OtherNamespace(HeldRows rows, IAppender other) : IAppender
    {
        public TenantId Tenant => rows.Tenant;

        public int ShardCount => rows.ShardCount;

        public long OldestAcceptedTimestampNs => rows.OldestAcceptedTimestampNs;

        public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels) => rows.Remember(canonicalLabels, other.Resolve(canonicalLabels));

        public bool TryResolve(ReadOnlySpan<byte> canonicalLabels, out SeriesHandle series, [NotNullWhen(false)] out string? refusal) =>
            rows.TryResolve(other, canonicalLabels, out series, out refusal);

        public void Append(WriteBatch batch) => rows.Append(batch);

        public ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) =>
            rows.WaitAsync(batch, durability, cancellationToken);
    }
}
