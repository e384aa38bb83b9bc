namespace Tsdb.Ingest.Otlp;

/// <summary>The latest point of a stream: what shows whether the stream runs beside another one, or has replaced it.</summary>
internal struct StreamPoint
{
    private const long UnrelatedMs = 60 * 60 * 1000;
    private const long ActiveMs = 15 * 60 * 1000;
    private const long RolloutMs = 5 * 60 * 1000;
    private const long SameStartMs = 5000; // the boot time that a Collector reports can drift by seconds
    private const long SameExportMs = 1000;

    public long TimeMs;

    /// <summary>The start time as it was sent; 0 if absent.</summary>
    public ulong StartNs;

    public StreamId Stream;

    /// <summary>The value of a counter, or the count of a histogram or summary; NaN for other metrics.</summary>
    public float Total;

    /// <summary>See <see cref="ResourceLabels.MachineHash"/>.</summary>
    public uint Machine;

    /// <summary>True if the value covers all the time since the start, which therefore stays the same while the sender runs.</summary>
    public bool IsCumulative;

    // Senders state an unknown start as the time of the point, or as that of its collection.
    private readonly long StartMs => (long)(StartNs / 1_000_000) is var startMs && TimeMs - startMs >= SameExportMs ? startMs : 0;

    /// <summary>Returns false if one of the streams may be the successor of the other, as after a restart with a new <c>process.pid</c>.</summary>
    /// <param name="owner">The stream that wrote to the series last.</param>
    /// <param name="hasService">True if this stream's resource names a service.</param>
    /// <param name="isRival">True if this stream has already lost the series to another one.</param>
    public readonly bool RunsBeside(in StreamPoint owner, bool hasService, bool isRival)
    {
        long gapMs = TimeMs - owner.TimeMs;
        bool isInSequence = StartMs >= owner.TimeMs || owner.StartMs >= TimeMs;
        if (isInSequence || Math.Abs(gapMs) > UnrelatedMs)
        {
            return false;
        }

        bool isOtherMachine = Machine != owner.Machine;
        bool hasReturned = isRival && gapMs <= ActiveMs;
        if (gapMs < SameExportMs || hasReturned || (isOtherMachine && !hasService))
        {
            return true;
        }

        // A lower total reads as a reset, which is harmless. Another machine's 1,000,000 after a 5 would read as an increase.
        if (isOtherMachine && Total > owner.Total)
        {
            return true;
        }

        return HasOtherStartThan(owner) && !MayReplace(owner);
    }

    /// <summary>Returns true if this point and the latest one of the same stream come from two running processes that have equal resources.</summary>
    public readonly bool IsReplicaOf(in StreamPoint owner)
    {
        bool hasTwoStarts = IsCumulative && StartMs > 0 && owner.StartMs > 0 && StartNs != owner.StartNs;
        bool hasOwnerEnded = TimeMs - owner.TimeMs > RolloutMs;

        // A start time can be off by seconds, so a shorter overlap may be that of a restart.
        long overlapMs = Math.Min(TimeMs, owner.TimeMs) - Math.Max(StartMs, owner.StartMs);
        if (!hasTwoStarts || hasOwnerEnded || overlapMs <= SameStartMs)
        {
            return false;
        }

        if (HasOtherStartThan(owner))
        {
            return !MayReplace(owner);
        }

        // Replicas that started together look like one sender whose start drifts, but the total of one sender does not fall.
        return (TimeMs >= owner.TimeMs && Total < owner.Total) || (TimeMs <= owner.TimeMs && Total > owner.Total);
    }

    private readonly bool HasOtherStartThan(in StreamPoint owner) => StartMs > 0 && owner.StartMs > 0 && Math.Abs(StartMs - owner.StartMs) > SameStartMs;

    // In a rolling deployment, the new process starts shortly before the last export of the old one.
    private readonly bool MayReplace(in StreamPoint owner) => StartMs >= owner.StartMs && StartMs >= owner.TimeMs - RolloutMs;
}
