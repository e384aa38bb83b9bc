using System.Buffers;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage.Head.Shards;

/// <summary>
/// Writes series definitions to the WAL: a SERIES record before the first samples of each series in a WAL generation, and a copy some pages later.
/// </summary>
/// <remarks>
/// The copy protects against an unreadable sector, which would otherwise lose samples stored elsewhere. Not thread-safe: the shard lock guards it.
/// </remarks>
/// <param name="wal">The shard's WAL.</param>
/// <param name="marks">Which slots are logged in this generation.</param>
/// <param name="onEvicted">Called before a handle is rejected because its series was evicted.</param>
internal sealed class SeriesLog(WalWriter wal, SlotMarks marks, Action onEvicted)
{
    private const int BatchBytes = 256 << 10; // of labels: bounds the buffer retained after logging many new series

    private const int RepeatAfterBytes = 16 << 10; // of WAL, at least 1/3 of that on disk; a sector is at most 4 KiB

    private static readonly TimeSpan RetryAfterEviction = TimeSpan.FromSeconds(1);

    private readonly WalSeriesBatch _batch = new();
    private readonly ArrayBufferWriter<byte> _labels = new(512);
    private WalSeriesBatch _named = new(); // since the WAL was at _namedFrom
    private WalSeriesBatch _repeated = new(); // the series that are logged again next
    private long _namedFrom;

    /// <summary>Logs the series of the given slots, unless this WAL generation already defines them.</summary>
    /// <returns>The number of series logged.</returns>
    /// <exception cref="UnavailableException">A slot's series was evicted. Some of the others may have been logged, which is harmless.</exception>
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
            // Some slots are marked but not logged. A duplicate series record is harmless, but a missing one loses samples, so clear all marks.
            marks.BeginGeneration();
            _batch.Clear();
            throw;
        }
    }

    private void Repeat(TenantId tenant, SequenceNumber sequence, SeriesTable series)
    {
        for (int i = 0; i < _repeated.Count; i++)
        {
            if (series.Contains(_repeated.SlotAt(i))) // evicted series need no copy
            {
                _batch.Add(_repeated.SlotAt(i), _repeated.LabelsAt(i));
                FlushFull(tenant, sequence);
            }
        }

        Flush(tenant, sequence);
        bool isBurstOver = _named.Count == 0 && _repeated.Count > 0; // its buffers may be large
        _repeated.Clear();
        (_repeated, _named) = isBurstOver ? (new(), new()) : (_named, _repeated);
        _namedFrom = wal.Position;
    }

    private int WriteUnmarked(TenantId tenant, SequenceNumber sequence, SeriesTable series, ReadOnlySpan<uint> slots)
    {
        int written = 0;
        for (int i = marks.CountLogged(slots); i < slots.Length; i += marks.CountLogged(slots[i..]))
        {
            marks.TryMark(slots[i]); // always succeeds, so the next count passes this slot
            Add(slots[i], series);
            written++;
            FlushFull(tenant, sequence);
        }

        Flush(tenant, sequence);
        return written;
    }

    /// <summary>Makes the writers drop their handles, and returns the error for one whose series is gone.</summary>
    public UnavailableException RejectEvicted()
    {
        onEvicted();
        return new UnavailableException("A series was evicted during the write. Retry the write.", RetryAfterEviction);
    }

    private void Add(uint slot, SeriesTable series)
    {
        if (slot < series.NextSlot && !series.Contains(slot))
        {
            throw RejectEvicted();
        }

        _labels.ResetWrittenCount();
        series.CopyLabels(slot, _labels);
        _batch.Add(slot, _labels.WrittenSpan);
        _named.Add(slot, _labels.WrittenSpan);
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
