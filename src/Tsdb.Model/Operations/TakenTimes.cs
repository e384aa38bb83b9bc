namespace Tsdb.Model.Operations;

/// <summary>The series and times of the latest records of a sequence, in bounded memory. Not thread-safe.</summary>
/// <remarks>The server's <c>duplicates=keep</c> compares the lines of one request, in two passes. A sequence spans many requests, and may be endless.</remarks>
internal sealed class TakenTimes
{
    private const int Window = 1_000_000; // two tables of about 50 MB each

    // By series, the latest run of taken times that is longer than a tick. Later records fall into it, even after the window has passed its start.
    private readonly Dictionary<ulong, (long FirstNs, long LastNs)> _runs = [];

    // All times from that of the key to the value, exclusive, are taken.
    private Dictionary<Point, long> _recent = [];
    private Dictionary<Point, long> _older = [];
    private int _count;

    /// <summary>Takes and returns the first free time of a series at or after the given one.</summary>
    public long Take(ReadOnlySpan<byte> seriesKey, long timeNs)
    {
        if (++_count > Window)
        {
            (_older, _recent) = (_recent, _older);
            _recent.Clear();
            _count = 1;
        }

        ulong series = HashOf(seriesKey);
        bool isInRun = _runs.TryGetValue(series, out (long FirstNs, long LastNs) run) && timeNs >= run.FirstNs && timeNs <= run.LastNs;
        long takenNs = TakeFrom(series, isInRun ? run.LastNs + 1 : timeNs);
        if (isInRun || takenNs - timeNs >= TimeSpan.NanosecondsPerTick)
        {
            _runs[series] = (isInRun ? run.FirstNs : timeNs, takenNs);
        }

        return takenNs;
    }

    private long TakeFrom(ulong series, long timeNs)
    {
        long freeNs = timeNs;
        while (Skip(new Point(series, freeNs)) is { } nextNs)
        {
            freeNs = nextNs;
        }

        // Compresses the path, or many equal times would take quadratic time.
        for (long atNs = timeNs; atNs != freeNs;)
        {
            var point = new Point(series, atNs);
            atNs = Skip(point)!.Value;
            _recent[point] = freeNs;
        }

        _recent.Add(new Point(series, freeNs), checked(freeNs + 1));
        return freeNs;
    }

    // FNV-1a. The 32 bits of HashCode would collide among 100,000 series with one time.
    private static ulong HashOf(ReadOnlySpan<byte> key)
    {
        ulong hash = 0xCBF29CE484222325;
        foreach (byte next in key)
        {
            hash = unchecked((hash ^ next) * 0x100000001B3);
        }

        return hash;
    }

    private long? Skip(Point point) => _recent.TryGetValue(point, out long nextNs) || _older.TryGetValue(point, out nextNs) ? nextNs : null;

    private readonly record struct Point(ulong Series, long TimeNs);
}
