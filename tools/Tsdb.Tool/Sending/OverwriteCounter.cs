namespace Tsdb.Tool.Sending;

/// <summary>Counts the rows that overwrite a sample of an earlier row, in bounded memory: it remembers only recent samples. Not thread-safe.</summary>
/// <param name="minSamples">At least this many samples are remembered, and at most twice as many. Each takes about 30 bytes.</param>
internal sealed class OverwriteCounter(int minSamples = 1_000_000)
{
    private HashSet<ulong> _young = [];
    private HashSet<ulong> _old = [];
    private long _newestNs = long.MinValue;
    private long _oldNewestNs = long.MinValue;
    private long _rows;
    private bool _hasForgotten;

    /// <summary>Counts a row, and returns its time.</summary>
    public long Count(ulong group, long timeNs, ReadOnlySpan<ulong> series)
    {
        if (_young.Count >= minSamples)
        {
            _hasForgotten |= _old.Count > 0;
            _old.Clear();
            (_young, _old, _oldNewestNs) = (_old, _young, _newestNs);
        }

        bool overwrites = false;
        foreach (ulong one in series)
        {
            ulong sample = one + Mix((ulong)timeNs ^ group);
            overwrites |= !_young.Add(sample) || (timeNs <= _oldNewestNs && _old.Contains(sample));
        }

        _newestNs = Math.Max(_newestNs, timeNs);
        _rows += overwrites ? 1 : 0;
        return timeNs;
    }

    /// <summary>A notice for the user; null if no row was seen to overwrite another.</summary>
    public string? Describe() => _rows == 0 ? null
        : $"rows that overwrote an earlier one with the same series and time: {(_hasForgotten ? "at least " : "")}{_rows:N0}; --duplicates keep retains them";

    // The finalizer of SplitMix64 (Steele et al., OOPSLA 2014).
    private static ulong Mix(ulong bits)
    {
        bits = (bits ^ (bits >> 30)) * 0xBF58_476D_1CE4_E5B9;
        bits = (bits ^ (bits >> 27)) * 0x94D0_49BB_1331_11EB;
        return bits ^ (bits >> 31);
    }
}
