using System.Runtime.ExceptionServices;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>
/// The thread that writes and fsyncs a WAL. Records and waiters accumulate in the queue during one fsync, and the next serves them all (group commit).
/// </summary>
/// <remarks>While the thread is idle, a writer may commit in its place. All mutable fields belong to the thread that has the queue's turn.</remarks>
internal sealed class WalFlusher
{
    private const int MaxUnsyncedBytes = 4 << 20; // unsynced bytes are also kept in memory, so fsync at this size even without waiters

    private readonly WalFiles _files;
    private readonly WalQueue _queue;
    private readonly WalRecordSealer _sealer = new();
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Action _append; // cached to avoid an allocation per group
    private readonly Action _sync;
    private readonly Thread _thread;
    private WalSegment? _segment;
    private long _previousLengthBytes;
    private long _firstSegmentReleased;
    private FileCheck? _checked;
    private WalOutage? _outage; // a transient one: the disk is full or the directory is gone
    private bool _isWritersTurn;

    /// <summary>Starts the thread. It ends when the queue is closed, or on the first permanent failure.</summary>
    public WalFlusher(WalFiles files, WalQueue queue, long previousLengthBytes)
    {
        _files = files;
        _queue = queue;
        _previousLengthBytes = previousLengthBytes;
        _append = () => _segment!.Append(_sealer.Output);
        _sync = () => _files.Sync(_segment!);

        // A dedicated thread, because its blocking calls would tie up the thread pool.
        _thread = new Thread(Run) { IsBackground = true, Name = $"WAL flusher {files.Shard}" };
        _thread.Start();
    }

    /// <summary>Completes when the thread has ended; the queue must have been closed.</summary>
    public async Task StopAsync()
    {
        await _stopped.Task.ConfigureAwait(false);
        _thread.Join();
    }

    /// <summary>The outage that kept the last writes from reaching the disk; null if all were written.</summary>
    public WalOutage? Unfinished { get; private set; }

    /// <summary>Writes and fsyncs the pending records on this thread, unless the queue refuses. The flusher takes over after any error.</summary>
    public void CommitHereIfIdle()
    {
        if (!_queue.TryTakeTurn(out WalWork work))
        {
            return;
        }

        WalWork? interrupted = null;
        _isWritersTurn = true;
        try
        {
            _ = TryCommit(work, mustSync: true); // only the wait during an outage returns false
        }
        catch (Exception error) // the flusher handles it as its own
        {
            interrupted = work with { WriterError = error };
        }

        _isWritersTurn = false;
        _queue.EndTurn(interrupted);
    }

    private void Run()
    {
        try
        {
            while (RunOnce())
            {
                // The loop condition does all the work: it takes a group, writes it and fsyncs it.
            }

            if (_outage is { } outage)
            {
                Unfinished = outage;
                _files.Logger.ClosedInOutage(_files.Directory, outage.Message);
            }
        }
        catch (Exception error) // any error must reach the writers and stop further writes
        {
            Unfinished = WalOutage.Poisoned(_files.Directory, error);
            _queue.Fail(Unfinished);
            _files.Logger.Poisoned(_files.Directory, error);
        }
        finally
        {
            _segment?.Dispose();
            _files.Check?.Dispose();
            _stopped.SetResult();
        }
    }

    private bool RunOnce()
    {
        WalWork work = _queue.TakeWork();
        if (work.WriterError is { } error && !TryWait(OutageOrThrow(error)))
        {
            SyncBestEffort();
            return false;
        }

        // The outage has failed the writer's wait, and ends only when the step that failed succeeds.
        if (!TryCommit(work, mustSync: work.WriterError is not null))
        {
            return false;
        }

        if (work.FirstSegmentKept > _firstSegmentReleased)
        {
            ReleaseBefore(work.FirstSegmentKept);
        }

        if (work.IsTrimming && TryTrim(work.FirstSegmentOpen))
        {
            _queue.CompleteTrim();
        }

        if (work.IsClosing)
        {
            TryWriteMark();
            _files.DeleteSpares();
        }

        return !work.IsClosing;
    }

    private bool TryCommit(in WalWork work, bool mustSync)
    {
        if (!TryWrite(work.Records))
        {
            SyncBestEffort();
            return false;
        }

        bool isSyncWanted = _queue.CompleteWrite(work);
        if (isSyncWanted || mustSync)
        {
            if (!TrySync())
            {
                return false;
            }

            if (_segment is { SyncedBytes: > WalFormat.SegmentHeaderBytes } segment)
            {
                WriteCheck(new FileCheck(segment.Number, segment.SyncedBytes));
            }

            _queue.CompleteSync();
        }

        _files.ReleaseUnheld();
        return true;
    }

    private WalOutage OutageOrThrow(Exception error)
    {
        WalOutage? outage = error is IOException failure ? _files.OutageOf(failure) : null;
        if (outage is null)
        {
            ExceptionDispatchInfo.Throw(error);
        }

        return outage;
    }

    private void WriteCheck(FileCheck end)
    {
        if (_checked != end)
        {
            _checked = end;
            _files.Check?.Write(end);
        }
    }

    private void ReleaseBefore(long firstSegmentKept)
    {
        if (_segment?.Number < firstSegmentKept)
        {
            SyncBestEffort(); // readers see only durable records, and no later fsync covers this segment
        }

        if ((_checked?.Id ?? _files.LastReplayedSegment) < firstSegmentKept)
        {
            // The end outlives its segment. The sign marks it as flushed, which a rebuilt MANIFEST would not know.
            WalPosition end = _files.Durable;
            bool isFinal = _segment?.Number != end.Segment || _segment.UnsyncedBytes == 0;
            WriteCheck(end.Segment < firstSegmentKept && isFinal ? new FileCheck(-end.Segment, end.OffsetBytes) : default);
        }

        if (_segment is { } segment && segment.Number < firstSegmentKept)
        {
            // Its generation has been flushed; the next record starts a new segment.
            bool isTruncated = TryTruncate(segment);
            CloseSegment(segment);
            if (!isTruncated)
            {
                _files.DeleteBefore(firstSegmentKept);
            }
        }

        _files.ReleaseBefore(firstSegmentKept);
        _firstSegmentReleased = firstSegmentKept;
    }

    // Even truncation can fail on a full disk (btrfs). Do not wait for space, because this segment is what occupies it.
    private bool TryTruncate(WalSegment segment)
    {
        try
        {
            segment.Truncate();
            return true;
        }
        catch (IOException error) when (_files.OutageOf(error) is not null)
        {
            return false;
        }
    }

    private bool TryTrim(long firstSegmentOpen)
    {
        if (_segment is { } segment && segment.Number < firstSegmentOpen)
        {
            // Write the marker before truncating, into preallocated space, because the disk may be full.
            if (!TrySync() || !TryWriteMark())
            {
                return false;
            }

            CloseSegment(segment);
        }
        else if (!TryTruncateAndSync())
        {
            return false;
        }

        _files.ExcludeFromReuse(firstSegmentOpen);
        _files.ReleaseBefore(_firstSegmentReleased); // a reader may have held them until now
        _files.DeleteSpares();
        return true;
    }

    private void CloseSegment(WalSegment segment)
    {
        _previousLengthBytes = segment.LengthBytes;
        segment.Dispose();
        _segment = null;
    }

    /// <summary>Writes records to their segments. Returns false if the WAL was closed during an outage.</summary>
    private bool TryWrite(PendingRecords records)
    {
        int from = 0;
        foreach (PendingRecords.SegmentStart start in records.SegmentStarts)
        {
            if (!TryWriteRange(records.Bytes[from..start.OffsetBytes]) || !TryStartSegment(start))
            {
                return false;
            }

            from = start.OffsetBytes;
        }

        return TryWriteRange(records.Bytes[from..]);
    }

    private bool TryWriteRange(ReadOnlySpan<byte> pending)
    {
        while (!pending.IsEmpty)
        {
            WalSegment segment = _segment!;
            int taken = _sealer.Seal(pending, segment.Number, segment.SyncedBytes);
            if (!TryUntilDone(_append))
            {
                return false;
            }

            // A writer syncs next anyway. After a failure here, the flusher would append its records a second time.
            if (segment.UnsyncedBytes >= MaxUnsyncedBytes && !_isWritersTurn && !TrySync())
            {
                return false;
            }

            _files.Metrics.Written(_sealer.Output.Length);
            pending = pending[taken..];
        }

        return true;
    }

    private bool TryStartSegment(PendingRecords.SegmentStart start)
    {
        if (_segment is { } previous)
        {
            // A non-final segment must be fully durable: replay relies on that to distinguish corruption from a torn tail.
            if (!TryTruncateAndSync())
            {
                return false;
            }

            CloseSegment(previous);
        }

        var header = new WalSegmentHeader(_files.Shard, start.Number, start.BaseSequence, start.Generation, _previousLengthBytes);
        return TryUntilDone(() => _segment = _files.CreateSegment(header));
    }

    /// <summary>On the flusher, retries a step while the disk is full or the directory is gone. Returns false if the WAL was closed first.</summary>
    private bool TryUntilDone(Action step)
    {
        while (true)
        {
            try
            {
                step();
                break;
            }
            catch (IOException error) when (!_isWritersTurn && _files.OutageOf(error) is { } outage)
            {
                if (!TryWait(outage))
                {
                    return false;
                }
            }
        }

        if (_outage is { } over)
        {
            _outage = null;
            _files.LogOutageEnd(over);
            _queue.Recover();
        }

        return true;
    }

    private bool TryWait(WalOutage outage)
    {
        if (_outage?.Message != outage.Message)
        {
            _outage = outage;
            _files.LogOutageStart(outage);
            _queue.Fail(outage);
        }

        if (!_queue.WaitForTick())
        {
            return false;
        }

        if (!outage.IsGone)
        {
            // Deleting segments released by a concurrent flush may free the needed space. Keep the segment being written.
            _files.DeleteBefore(Math.Min(_queue.FirstSegmentKept, _segment?.Number ?? long.MaxValue));
        }

        return true;
    }

    private bool TrySync() => _segment is null || TryUntilDone(_sync);

    // A last fsync of a segment, which must not wait for the end of an outage.
    private void SyncBestEffort()
    {
        try
        {
            if (_segment is { } segment)
            {
                _files.Sync(segment);
            }
        }
        catch (IOException error) when (_files.OutageOf(error) is not null)
        {
            // The outage is reported by the writes that it affects.
        }
    }

    private bool TryTruncateAndSync() => _segment is null || (TryUntilDone(_segment.Truncate) && TrySync());

    // On a clean shutdown, and when sealing a segment that may stay the last, a final marker confirms that earlier records are durable. A later bit flip is
    // then detected as corruption, not mistaken for a torn tail.
    private bool TryWriteMark()
    {
        if (_segment is null)
        {
            return true;
        }

        var mark = new PendingRecords();
        mark.BeginRecord(1)[0] = 0;
        mark.EndRecord(new WalRecordHeader { Type = WalRecordType.Mark, Sequence = 0, LengthBytes = 1, RawLengthBytes = 1 });
        return TryWriteRange(mark.Bytes) && TryTruncateAndSync();
    }
}
