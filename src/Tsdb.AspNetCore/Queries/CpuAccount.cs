namespace Tsdb.AspNetCore.Queries;

/// <summary>The CPU time of one query, on all its threads. Safe for concurrent use.</summary>
internal sealed class CpuAccount
{
    /// <summary>The CPU time after which a query is long. Dashboard queries take less.</summary>
    public static readonly TimeSpan LongAfter = TimeSpan.FromMilliseconds(100);

    private long _usedTicks;
    private long _firstWindow; // of the scheduler, at the end of the first slice

    /// <summary>Set before the query starts running.</summary>
    public QueryPriority Priority { get; set; } = QueryPriority.Normal;

    /// <summary>The slot that the query holds, or held last.</summary>
    public QuerySlots.Slot? Slot { get; set; }

    /// <summary>The CPU time of the slices that have ended.</summary>
    public TimeSpan Used => new(Volatile.Read(ref _usedTicks));

    /// <summary>True once the <see cref="QueryScheduler"/> paces the query.</summary>
    public bool IsLong => Priority == QueryPriority.Background || Used >= LongAfter;

    /// <summary>Adds a slice of work, and returns how long its thread must wait before the next.</summary>
    public TimeSpan Charge(TimeSpan cpuTime, QueryScheduler scheduler)
    {
        var before = new TimeSpan(Interlocked.Add(ref _usedTicks, cpuTime.Ticks) - cpuTime.Ticks);
        if (before == TimeSpan.Zero)
        {
            Volatile.Write(ref _firstWindow, scheduler.WindowNumber);
        }

        if (!IsLong)
        {
            return TimeSpan.Zero;
        }

        if (Priority != QueryPriority.Background && before < LongAfter && before + cpuTime >= LongAfter)
        {
            scheduler.Attribute(Priority, before, Volatile.Read(ref _firstWindow));
        }

        Slot?.MarkLong();
        return scheduler.Charge(Priority, cpuTime);
    }
}
