using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Selecting;

/// <summary>Decides which series of a snapshot have data in the range of a selection, for readers of labels. Not thread-safe.</summary>
/// <remarks>
/// As in Prometheus, a chunk that overlaps the range is enough, unless it is masked there. That never reads a block's chunks. For
/// <see cref="SeriesSelection.LabelsOnly"/> a sample must be in the range, and a chunk is decoded if the index cannot tell (see <see cref="ChunkTimes"/>).
/// A tiered chunk then counts, so that labels never need the store.
/// </remarks>
internal sealed class SeriesPresence(SourceSnapshot snapshot, SeriesSelection selection, CancellationToken cancellationToken) : IDisposable
{
    private const int ChecksBetweenPolls = 64;

    private static readonly Comparer<byte[]> LastFirst = Comparer<byte[]>.Create(static (left, right) => CanonicalLabels.Compare(right, left));

    private readonly List<ChunkSlice> _chunks = [];
    private ChunkTimes? _times;
    private MergedColumnReader? _columns;
    private MergedOpaqueReader? _opaque;
    private uint _polls;

    /// <summary>Lets the caller of the selection stop it. Call for each step of a loop that may be long.</summary>
    public void Poll()
    {
        if (_polls++ % ChecksBetweenPolls == 0)
        {
            cancellationToken.ThrowIfCancellationRequested();
            selection.GiveWay?.Invoke(cancellationToken);
        }
    }

    /// <summary>Applies the <see cref="LifetimeFilter"/> to the matches of a source.</summary>
    public void KeepAlive(int source, PostingBuffer matches) => LifetimeFilter.Apply(snapshot, source, selection.Range, matches, Poll);

    /// <summary>Returns true if a source of samples has data of a series.</summary>
    public bool Has(int source, uint series)
    {
        Poll();
        if (!selection.LabelsOnly)
        {
            return snapshot.HasSamples(source, series, selection.Range, _chunks);
        }

        bool? known = source < snapshot.Series.Length ? null : snapshot.HasSampleByIndex(source, series, selection.Range, _times ??= new ChunkTimes());
        return known ?? (snapshot.IsTiered(source) || (source < snapshot.Series.Length && HasLastChunk(source, series)) || Decode(source, series));
    }

    /// <summary>Keeps the matches of a source of samples that have data, and of these the first <see cref="SeriesSelection.Limit"/> by labels.</summary>
    public void Filter(int source, PostingBuffer matches)
    {
        int limit = selection.LabelsOnly ? selection.Limit : int.MaxValue;
        bool isSorted = snapshot.IndexOf(source) is Block { Packs: null };
        if (!isSorted && matches.Count / 2 > limit)
        {
            KeepFirstByLabels(source, matches, limit);
            return;
        }

        limit = isSorted ? limit : int.MaxValue;
        Span<uint> series = matches.GetWritableItems();
        int kept = 0;
        for (int i = 0; i < series.Length && kept < limit; i++)
        {
            series[kept] = series[i];
            kept += Has(source, series[i]) ? 1 : 0;
        }

        matches.Truncate(kept);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _columns?.Dispose();
        _opaque?.Close();
    }

    private void KeepFirstByLabels(int source, PostingBuffer matches, int limit)
    {
        var first = new PriorityQueue<uint, byte[]>(LastFirst);
        var labels = new ArrayBufferWriter<byte>(512);
        long heldBytes = 0;
        foreach (uint slot in matches.Items)
        {
            Poll();
            labels.ResetWrittenCount();
            snapshot.IndexOf(source).CopyLabels(slot, labels);
            if (first.Count < limit)
            {
                if (Has(source, slot))
                {
                    selection.Memory?.Take(labels.WrittenCount);
                    heldBytes += labels.WrittenCount;
                    first.Enqueue(slot, labels.WrittenSpan.ToArray());
                }
            }
            else if (first.TryPeek(out _, out byte[]? last) && CanonicalLabels.Compare(labels.WrittenSpan, last) < 0 && Has(source, slot))
            {
                first.DequeueEnqueue(slot, labels.WrittenSpan.ToArray());
            }
        }

        matches.Clear();
        foreach ((uint slot, _) in first.UnorderedItems)
        {
            matches.Add(slot);
        }

        selection.Memory?.Give(heldBytes);
    }

    // Spares collecting all chunks of a long series.
    private bool HasLastChunk(int shard, uint series)
    {
        foreach (SampleKind kind in (ReadOnlySpan<SampleKind>)[SampleKind.Float, SampleKind.Histogram])
        {
            _chunks.Clear();
            snapshot.Collect(shard, series, kind, snapshot.UpToCut(shard, series, kind, selection.Range, fromEnd: true), _chunks);
            if (_chunks.Count > 0 && StartsInRange(_chunks[^1]))
            {
                return true;
            }
        }

        return false;
    }

    // A corrupt chunk counts, as it does wherever the index decides.
    private bool Decode(int source, uint series)
    {
        MissingChunks? missing = source < snapshot.Series.Length ? null : new MissingChunks(new ReadingNotes());
        _chunks.Clear();
        bool mayHaveOpaque = snapshot.CollectChunks(source, series, selection.Range, _chunks, missing);
        if (_chunks.Count > 0 && (StartsInRange(_chunks[^1]) || HasFloat()))
        {
            return true;
        }

        if (mayHaveOpaque)
        {
            _chunks.Clear();
            snapshot.CollectOpaque(source, series, selection.Range, _chunks, missing);
            (_opaque ??= new MergedOpaqueReader()).Reset(_chunks, selection.Range);
            if (_opaque.MoveNext())
            {
                return true;
            }
        }

        return missing is { Count: > 0 };
    }

    private bool StartsInRange(in ChunkSlice chunk) => chunk is { Count: > 0, Hidden: null } && selection.Range.Contains(chunk.MinTimeNs);

    private bool HasFloat()
    {
        (_columns ??= new MergedColumnReader()).Reset(_chunks, selection.Range);
        return _columns.MoveNext();
    }
}
