using System.Buffers;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage.Head.Shards;

/// <summary>
/// Logs what slots stand for: a SERIES record before the first samples of each series in a generation of the log, and again some pages later.
/// </summary>
/// <remarks>
/// The second one is for a disk that cannot read the first: samples would be lost with it that lie elsewhere. Not thread-safe: the shard's lock guards it.
/// </remarks>
/// <param name="wal">The shard's log.</param>
/// <param name="marks">Which slots are logged in this generation.</param>
/// <param name="onForgotten">Called before a handle is refused because its series left memory.</param>
internal sealed class SeriesLog(WalWriter wal, SlotMarks marks, Action onForgotten)
{
    private const int BatchBytes = 256 << 10; // of labels: many new series are logged in pieces, and little memory is kept for the next ones

    private const int RepeatAfterBytes = 16 << 10; // of log, which the disk has in at least a third of that: a sector is 4 KiB at most

    private static readonly TimeSpan RetryForgotten = TimeSpan.FromSeconds(1);

    private readonly WalSeriesBatch _batch = new();
    private readonly ArrayBufferWriter<byte> _labels = new(512);
    private List<uint> _named = []; // since the log was at _namedFrom
    private List<uint> _repeated = []; // the slots that are logged again next
    private long _namedFrom;

    /// <summary>Logs the series of some slots, unless this generation of the log names them already.</summary>
    /// <returns>How many series were logged.</returns>
    /// <exception cref="UnavailableException">A slot names no series any more. Some of the others may be logged, which does no harm.</exception>
    public int Write(TenantId tenant, SequenceNumber sequence, SeriesTable series, ReadOnlySpan<uint> slots)
    {
        try
        {
            if (wal.Position - _namedFrom >= RepeatAfterBytes)
            {
                Repeat(tenant, sequence, series);
            }

            return WriteUnmarked(tenant, sequence, series, slots);
        }
        catch
        {
            // Some are marked and not logged. Logging a series twice is harmless, a sample of a series never logged is lost: forget every mark.
            marks.BeginGeneration();
            _batch.Clear();
            throw;
        }
    }

    private void Repeat(TenantId tenant, SequenceNumber sequence, SeriesTable series)
    {
        foreach (uint slot in _repeated.Where(series.Contains)) // others left memory: nothing of theirs is needed
        {
            Add(slot, series);
            FlushFull(tenant, sequence);
        }

        Flush(tenant, sequence);
        _repeated.Clear();
        (_repeated, _named) = (_named, _repeated);
        _namedFrom = wal.Position;
    }

    private int WriteUnmarked(TenantId tenant, SequenceNumber sequence, SeriesTable series, ReadOnlySpan<uint> slots)
    {
        int written = 0;
        for (int i = 0; i < slots.Length; i++)
        {
            uint slot = slots[i];
            if ((i == 0 || slot != slots[i - 1]) && marks.TryMark(slot)) // imports give the samples of a series one after the other
            {
                Add(slot, series);
                _named.Add(slot);
                written++;
                FlushFull(tenant, sequence);
            }
        }

        Flush(tenant, sequence);
        return written;
    }

    private void Add(uint slot, SeriesTable series)
    {
        if (slot < series.NextSlot && !series.Contains(slot))
        {
            onForgotten();
            throw new UnavailableException("A series left memory while a write to it was under way; written again, the samples will be taken.", RetryForgotten);
        }

        _labels.ResetWrittenCount();
        series.CopyLabels(slot, _labels);
        _batch.Add(slot, _labels.WrittenSpan);
    }

    private void FlushFull(TenantId tenant, SequenceNumber sequence)
    {
        if (_batch.LabelBytes >= BatchBytes)
        {
            Flush(tenant, sequence);
        }
    }

    private void Flush(TenantId tenant, SequenceNumber sequence)
    {
        if (_batch.Count > 0)
        {
            wal.AppendSeries(sequence, tenant, _batch);
            _batch.Clear();
        }
    }
}
