using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Replication;

/// <summary>Finds the samples of a WAL tail that the same tail overwrites later, after a preview of it. Not thread-safe.</summary>
/// <remarks>Only a sample within the time range of its series so far can be an overwrite, so only those take memory.</remarks>
internal sealed class TailOverwrites
{
    private readonly Dictionary<LabelSet, Series> _series = [];

    /// <summary>Call for each sample in the preview.</summary>
    public void Add(LabelSet labels, long timestampNs)
    {
        Series series = CollectionsMarshal.GetValueRefOrAddDefault(_series, labels, out _) ??= new Series();
        if (!TryWiden(ref series.Previewed, timestampNs))
        {
            CollectionsMarshal.GetValueRefOrAddDefault(series.Repeats ??= [], timestampNs, out _).All++;
        }
    }

    /// <summary>Returns true if a time is within the range of a series' samples in the preview so far.</summary>
    public bool Spans(LabelSet labels, long timestampNs) => _series.GetValueOrDefault(labels)?.Previewed?.Contains(timestampNs) == true;

    /// <summary>Call for each sample in a pass. Returns true if a later one has the same series and time.</summary>
    public bool IsOverwritten(LabelSet labels, long timestampNs)
    {
        if (_series.GetValueOrDefault(labels) is not { Repeats: { } repeats } series)
        {
            return false;
        }

        bool isRepeat = !TryWiden(ref series.Passed, timestampNs);
        if (!repeats.TryGetValue(timestampNs, out (int All, int Passed) count))
        {
            return false;
        }

        repeats[timestampNs] = count = (count.All, count.Passed + (isRepeat ? 1 : 0));
        return count.Passed < count.All;
    }

    /// <summary>Starts another pass.</summary>
    public void Rewind()
    {
        foreach (Series series in _series.Values)
        {
            series.Passed = null;
            series.Repeats = series.Repeats?.ToDictionary(repeat => repeat.Key, repeat => (repeat.Value.All, 0));
        }
    }

    // Returns false if the range contains the time already.
    private static bool TryWiden(ref TimeRange? range, long timestampNs)
    {
        TimeRange? before = range;
        var point = new TimeRange(timestampNs, timestampNs);
        range = before?.Hull(point) ?? point;
        return range != before;
    }

    private sealed class Series
    {
        public TimeRange? Previewed;
        public TimeRange? Passed;
        public Dictionary<long, (int All, int Passed)>? Repeats; // by time, the samples that did not widen the range
    }
}
