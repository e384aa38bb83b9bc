using Tsdb.Import;
using Tsdb.Model.Collections;

namespace Tsdb.Tool.Sending;

/// <summary>Counts the rows that overwrite a sample of an earlier row, among the last samples. Not thread-safe.</summary>
internal sealed class OverwriteCounter(int minSamples = 1_000_000)
{
    private readonly RecentPoints _samples = new(minSamples);
    private long _rows;

    /// <summary>Counts a row, and returns its time.</summary>
    public long Count(ulong group, long timeNs, ReadOnlySpan<ulong> series)
    {
        bool overwrites = false;
        foreach (ulong one in series)
        {
            overwrites |= _samples.Find((31 * group) + one, timeNs) != default;
            _samples.Set((31 * group) + one, timeNs, PointUse.Whole);
        }

        _rows += overwrites ? 1 : 0;
        return timeNs;
    }

    /// <summary>A notice for the user; null if no row was seen to overwrite another.</summary>
    public string? Describe() => _rows == 0 ? null
        : $"{(_samples.HasForgotten ? "At least " : "")}{Counted.Rows(_rows)} overwrote an earlier one of the same series and time. "
            + "To keep all, use --duplicates keep.";
}
