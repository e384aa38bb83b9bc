using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>
/// Assigns appended records to segments. Segments are numbered without gaps and created only with their first record, so a missing number always means a lost
/// file. Guarded by the queue's lock.
/// </summary>
internal sealed class SegmentPlan(long firstNumber, ulong lastSequence, long segmentBytes)
{
    private long _generation = firstNumber;
    private ulong _lastSequence = lastSequence;
    private long _lengthBytes;
    private bool _hasRecords;
    private int _keptTogether; // the next records that stay in this segment, even if it is full

    /// <summary>The segment the next record goes to, unless it is full.</summary>
    public long Number { get; private set; } = firstNumber;

    /// <summary>Starts a generation and returns the number of its first segment.</summary>
    public long StartGeneration() => _generation = StartSegment();

    /// <summary>Directs the next record to a new segment and returns its number.</summary>
    public long StartSegment()
    {
        if (_hasRecords)
        {
            Number++;
            _hasRecords = false;
        }

        return Number;
    }

    /// <summary>Keeps the next records in the segment of the last one.</summary>
    public void KeepTogether(int recordCount) => _keptTogether = recordCount;

    /// <summary>Assigns a segment to a record about to be added to <paramref name="pending"/>, starting a new one if needed.</summary>
    public void Assign(PendingRecords pending, int recordBytes, ulong sequence)
    {
        if (_keptTogether > 0)
        {
            _keptTogether--;
        }
        else if (_hasRecords && _lengthBytes + recordBytes > segmentBytes)
        {
            Number++;
            _hasRecords = false;
        }

        if (!_hasRecords)
        {
            pending.SegmentStarts.Add(new PendingRecords.SegmentStart(pending.LengthBytes, Number, _generation, _lastSequence));
            _lengthBytes = WalFormat.SegmentHeaderBytes;
            _hasRecords = true;
        }

        _lengthBytes += recordBytes;
        _lastSequence = Math.Max(_lastSequence, sequence);
    }
}
