using System.Runtime.InteropServices;
using Tsdb.Model.Histograms;

namespace Tsdb.Tool.PrometheusData;

/// <summary>The samples of one series, in milliseconds, as they were read: in any order until <see cref="Sort"/>. Not thread-safe; reused.</summary>
internal sealed class SampleSeries
{
    private readonly List<Entry> _entries = [];
    private bool _isSorted = true; // strictly ascending so far

    /// <summary>How many samples there are.</summary>
    public int Count => _entries.Count;

    /// <summary>The samples; valid until the next modification.</summary>
    public ReadOnlySpan<Entry> Entries => CollectionsMarshal.AsSpan(_entries);

    /// <summary>Adds a sample.</summary>
    /// <param name="timeMs">Milliseconds since the Unix epoch.</param>
    /// <param name="value">Its value, when it is a float.</param>
    /// <param name="histogram">Its histogram, when it is one.</param>
    public void Add(long timeMs, double value, NativeHistogram? histogram)
    {
        _isSorted &= _entries.Count == 0 || _entries[^1].TimeMs < timeMs;
        _entries.Add(new Entry(timeMs, _entries.Count, value, histogram));
    }

    public void Clear()
    {
        _entries.Clear();
        _isSorted = true;
    }

    /// <summary>Removes the samples from an index onward that are older than a time or within a deleted interval.</summary>
    public void RemoveFrom(int index, long earliestMs, IReadOnlyList<DeletedInterval> deleted)
    {
        int kept = index;
        for (int i = index; i < _entries.Count; i++)
        {
            if (_entries[i].TimeMs >= earliestMs && !IsDeleted(_entries[i].TimeMs, deleted))
            {
                _entries[kept++] = _entries[i];
            }
        }

        _entries.RemoveRange(kept, _entries.Count - kept);
    }

    /// <summary>Sorts the samples by time and removes duplicate timestamps, keeping the first one added.</summary>
    public void Sort()
    {
        if (_isSorted)
        {
            return;
        }

        _entries.Sort(static (left, right) => (left.TimeMs, left.Order).CompareTo((right.TimeMs, right.Order)));
        int kept = 0;
        for (int i = 0; i < _entries.Count; i++)
        {
            if (kept == 0 || _entries[i].TimeMs != _entries[kept - 1].TimeMs)
            {
                _entries[kept++] = _entries[i];
            }
        }

        _entries.RemoveRange(kept, _entries.Count - kept);
        _isSorted = true;
    }

    private static bool IsDeleted(long timeMs, IReadOnlyList<DeletedInterval> deleted)
    {
        for (int i = 0; i < deleted.Count; i++)
        {
            if (timeMs >= deleted[i].FirstMs && timeMs <= deleted[i].LastMs)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>One sample.</summary>
    /// <param name="TimeMs">Milliseconds since the Unix epoch.</param>
    /// <param name="Order">The insertion order.</param>
    /// <param name="Value">Its value, when it is a float.</param>
    /// <param name="Histogram">Its histogram, when it is one.</param>
    internal readonly record struct Entry(long TimeMs, int Order, double Value, NativeHistogram? Histogram);
}
