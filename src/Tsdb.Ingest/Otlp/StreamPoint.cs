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

        // In a rolling deployment, the new process starts shortly before the last export of the old one.
        if (StartMs > 0 && owner.StartMs > 0 && Math.Abs(StartMs - owner.StartMs) > SameStartMs)
        {
            return StartMs < owner.StartMs || StartMs < owner.TimeMs - RolloutMs;
        }

        // A lower total reads as a reset, which is harmless. Another machine's 1,000,000 after a 5 would read as an increase.
        return isOtherMachine && Total > owner.Total;
    }
}
