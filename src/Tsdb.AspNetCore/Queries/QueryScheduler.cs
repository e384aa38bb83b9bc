namespace Tsdb.AspNetCore.Queries;

/// <summary>Divides CPU time between long queries and the rest of the process. Safe for concurrent use.</summary>
/// <remarks>
/// Each priority has a token bucket of CPU time. It fills with the cores that all work ahead of it leaves, and at least with its guaranteed share. A thread
/// pays after each slice of work, and waits until the bucket is out of debt. It holds nothing meanwhile, so one that blocks delays no other.
/// </remarks>
/// <param name="clock">The clocks.</param>
/// <param name="processors">The number of cores.</param>
internal sealed class QueryScheduler(CpuClock clock, int processors)
{
    private static readonly TimeSpan Window = TimeSpan.FromMilliseconds(50); // of one load measurement; many slices, so that unpaid ones hardly matter
    private static readonly TimeSpan MaxWindow = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(10);

    private readonly Lock _gate = new(); // guards the fields below
    private readonly Bucket[] _buckets = [new(processors, minShare: 0.25), new(processors, minShare: 0.25), new(processors, minShare: 0.05)]; // by priority
    private TimeSpan _windowStart = clock.Now;
    private TimeSpan _processTime = clock.ProcessTime;
    private long _windowNumber;

    /// <summary>The number of load measurements so far.</summary>
    public long WindowNumber => Volatile.Read(ref _windowNumber);

    /// <summary>Takes the free CPU time of a query that has become long out of the load ahead of it, so that it does not give way to itself.</summary>
    /// <param name="priority">Its priority.</param>
    /// <param name="cpuTime">Its free time.</param>
    /// <param name="windowNumber">The <see cref="WindowNumber"/> at its start. If that is past, other long queries have rightly given way to it.</param>
    public void Attribute(QueryPriority priority, TimeSpan cpuTime, long windowNumber)
    {
        lock (_gate)
        {
            _buckets[(int)priority].UsedInWindow += windowNumber == _windowNumber ? cpuTime : TimeSpan.Zero;
        }
    }

    /// <summary>Pays for a slice of work, and returns how long its thread must wait before the next.</summary>
    public TimeSpan Charge(QueryPriority priority, TimeSpan cpuTime)
    {
        lock (_gate)
        {
            TimeSpan now = clock.Now;
            Bucket bucket = _buckets[(int)priority];
            bucket.UsedInWindow += cpuTime;
            if (now - _windowStart >= Window)
            {
                MeasureLoad(now);
            }

            TimeSpan earliest = now - cpuTime - Burst; // the bucket has also filled during the slice
            bucket.PaidUntil = (bucket.PaidUntil > earliest ? bucket.PaidUntil : earliest) + (cpuTime / bucket.Cores);
            return bucket.PaidUntil > now ? bucket.PaidUntil - now : TimeSpan.Zero;
        }
    }

    private void MeasureLoad(TimeSpan now)
    {
        TimeSpan processTime = clock.ProcessTime;
        TimeSpan elapsed = now - _windowStart;
        TimeSpan usedAhead = processTime - _processTime;
        bool wasUnused = elapsed > MaxWindow && Array.TrueForAll(_buckets, bucket => now - bucket.PaidUntil > MaxWindow); // then the load is long past
        for (int priority = _buckets.Length - 1; priority >= 0; priority--)
        {
            Bucket bucket = _buckets[priority];
            usedAhead -= bucket.UsedInWindow;
            bucket.UsedInWindow = TimeSpan.Zero;
            bucket.CoresAhead = wasUnused ? 0 : Math.Max(0, (bucket.CoresAhead + (usedAhead / elapsed)) / 2);
        }

        Volatile.Write(ref _windowNumber, _windowNumber + 1);
        _windowStart = now;
        _processTime = processTime;
    }

    private sealed class Bucket(int processors, double minShare)
    {
        /// <summary>The time at which it is out of debt.</summary>
        public TimeSpan PaidUntil { get; set; }

        public TimeSpan UsedInWindow { get; set; }

        /// <summary>The moving average of the cores that work of a higher priority uses.</summary>
        public double CoresAhead { get; set; }

        /// <summary>The rate at which it fills. The work ahead gets headroom, without which it would queue for a core and could not grow.</summary>
        public double Cores => Math.Max(minShare * processors, processors - CoresAhead - (0.75 * Math.Sqrt(CoresAhead)));
    }
}
