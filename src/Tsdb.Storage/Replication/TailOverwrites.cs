using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Replication;

/// <summary>Finds the samples of a WAL tail that the same tail overwrites later, in two passes over it. Not thread-safe.</summary>
/// <remarks>Only a sample within the time range of its series so far can be an overwrite, so only those take memory.</remarks>
internal sealed class TailOverwrites
{
    private readonly Dictionary<LabelSet, Series> _series = [];

    /// <summary>Call for each sample in the first pass.</summary>
    public void Add(LabelSet labels, long timestampNs)
    {
        Series series = CollectionsMarshal.GetValueRefOrAddDefault(_series, labels, out _) ??= new Series();
        if (!TryWiden(ref series.FirstPass, timestampNs))
        {
            CollectionsMarshal.GetValueRefOrAddDefault(series.Remaining ??= [], timestampNs, out _)++;
        }
    }

    /// <summary>Call for each sample in the second pass. Returns true if a later one has the same series and time.</summary>
    public bool IsOverwritten(LabelSet labels, long timestampNs)
    {
        if (_series.GetValueOrDefault(labels) is not { Remaining: { } remaining } series)
        {
            return false;
        }

        bool isCounted = !TryWiden(ref series.SecondPass, timestampNs);
        return remaining.ContainsKey(timestampNs) && (isCounted ? --remaining[timestampNs] : remaining[timestampNs]) > 0;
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
        public TimeRange? FirstPass;
        public TimeRange? SecondPass;
        public Dictionary<long, int>? Remaining; // by time, the samples that did not widen the range and that the second pass has not reached
    }
}
