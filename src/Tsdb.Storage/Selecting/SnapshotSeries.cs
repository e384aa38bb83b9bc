using System.Buffers;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Packing;

namespace Tsdb.Storage.Selecting;

/// <summary>Presents a shard or a local block of a snapshot as a <see cref="LooseSource"/>. Not thread-safe.</summary>
internal sealed class SnapshotSeries
{
    private readonly SourceSnapshot _snapshot;
    private readonly int _source;
    private readonly MissingChunks? _missing;

    private SnapshotSeries(SourceSnapshot snapshot, int source, ReadingNotes? notes) =>
        (_snapshot, _source, _missing) = (snapshot, source, notes is null ? null : new MissingChunks(notes));

    /// <param name="snapshot">The snapshot.</param>
    /// <param name="source">The source.</param>
    /// <param name="notes">Receives warnings of corrupt chunks; if null, one throws.</param>
    public static LooseSource Of(SourceSnapshot snapshot, int source, ReadingNotes? notes)
    {
        var series = new SnapshotSeries(snapshot, source, notes);
        return new LooseSource(snapshot.IndexOf(source), series.FindChunks) { Prefetch = source < snapshot.Series.Length ? series.Prefetch : null };
    }

    private bool FindChunks(uint series, SampleKind kind, TimeRange range, List<ChunkSlice> into)
    {
        bool mayHaveOpaque = true;
        if (kind == SampleKind.Float)
        {
            mayHaveOpaque = _snapshot.CollectChunks(_source, series, range, into, _missing);
        }
        else
        {
            _snapshot.CollectOpaque(_source, series, range, into, _missing);
        }

        if (_missing is { Count: > 0 })
        {
            var labels = new ArrayBufferWriter<byte>();
            _snapshot.IndexOf(_source).CopyLabels(series, labels);
            _missing.Report(labels.WrittenSpan, range, into);
        }

        return mayHaveOpaque;
    }

    private void Prefetch(ReadOnlySpan<uint> slots)
    {
        foreach (ShardMemtable memtable in _snapshot.Memtables[_source])
        {
            memtable.PrefetchChunks(slots);
        }
    }
}
