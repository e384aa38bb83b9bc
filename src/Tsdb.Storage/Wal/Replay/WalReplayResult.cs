using Tsdb.Model.Samples;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Replay;

/// <summary>The result of a WAL replay.</summary>
internal sealed record WalReplayResult
{
    /// <summary>The last existing segment; the first requested segment minus 1 if there is none.</summary>
    public required long LastSegment { get; init; }

    /// <summary>The last segment's length after truncation; 0 if there is none.</summary>
    public required long LastSegmentLengthBytes { get; init; }

    /// <summary>Where the intact records end.</summary>
    public WalPosition End => new(LastSegment + (LastSegmentLengthBytes > 0 ? 0 : 1), LastSegmentLengthBytes);

    /// <summary>The payloads of the last two position markers.</summary>
    public IReadOnlyList<byte[]> PositionMarks { get; init; } = [];

    /// <summary>The highest sequence number logged; 0 when none was.</summary>
    public required SequenceNumber HighestSequence { get; init; }

    /// <summary>Records replayed.</summary>
    public required long Records { get; init; }

    /// <summary>Series visited; one that several generations use counts in each.</summary>
    public required long Series { get; init; }

    /// <summary>Whether the WAL has a deletion marker, which a crash may have lost from other shards' WALs.</summary>
    public required bool HasDeletions { get; init; }

    /// <summary>Samples visited.</summary>
    public required long Samples { get; init; }

    /// <summary>The size of the torn tail; truncated unless the replay was read-only.</summary>
    public required long TornBytes { get; init; }

    /// <summary>The stale or torn bytes after the records of a recycled last segment; truncated likewise.</summary>
    public required long FormerBytes { get; init; }

    /// <summary>The corrupt ranges, whose data is lost. Empty for a healthy WAL.</summary>
    public required IReadOnlyList<WalQuarantinedRange> Quarantined { get; init; }

    /// <summary>True if at most the last records are lost.</summary>
    public bool IsIntactBeforeEnd { get; init; }

    /// <summary>The result for a WAL that has no segments, and starts with the given one.</summary>
    public static WalReplayResult Empty(long firstSegment) => new()
    {
        LastSegment = firstSegment - 1,
        LastSegmentLengthBytes = 0,
        HighestSequence = default,
        Records = 0,
        Series = 0,
        HasDeletions = false,
        Samples = 0,
        TornBytes = 0,
        FormerBytes = 0,
        Quarantined = [],
    };
}
