using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Storage.Groups;

namespace Tsdb.Server.Push;

/// <summary>The series that are currently pushed under one grouping key. Immutable.</summary>
/// <remarks>A group that exists has at least <c>push_time_seconds</c>, so one without series stands for a deleted or unknown group.</remarks>
/// <param name="id">The group.</param>
/// <param name="series">Its series, with all their labels; not copied.</param>
internal sealed class PushedGroup(GroupId id, Dictionary<LabelSet, PushedValue> series)
{
    private const string PushTime = "push_time_seconds";
    private const string FailureTime = "push_failure_time_seconds";
    private const int SeriesOverheadBytes = 200; // object headers, and an entry here and in the table of owners

    /// <summary>The group.</summary>
    public GroupId Id => id;

    /// <summary>Its series.</summary>
    public IReadOnlyDictionary<LabelSet, PushedValue> Series => series;

    /// <summary>False for a deleted or unknown group.</summary>
    public bool Exists => series.Count > 0;

    /// <summary>Its approximate size in memory.</summary>
    public long SizeBytes { get; } = series.Keys.Sum(labels => SizeOf(labels.Canonical));

    /// <summary>A deleted or unknown group.</summary>
    public static PushedGroup Absent(GroupId id) => new(id, []);

    /// <summary>The approximate size of a series in memory.</summary>
    public static long SizeOf(ReadOnlySpan<byte> canonicalLabels) => canonicalLabels.Length + SeriesOverheadBytes;

    /// <summary>The group after a successful push. As in Pushgateway, the two time series override pushed metrics of the same names.</summary>
    /// <param name="pushed">The series in the body.</param>
    /// <param name="replacesAll">True for PUT; POST replaces only the families in the body.</param>
    /// <param name="nowNs">The time of the push.</param>
    public PushedGroup AfterPush(IEnumerable<KeyValuePair<LabelSet, PushedValue>> pushed, bool replacesAll, long nowNs)
    {
        Dictionary<LabelSet, PushedValue> next = new(pushed.Where(one => one.Value.Family is not (PushTime or FailureTime)));

        // Metric names count too, so that pushing with and without # TYPE lines replaces the same series.
        HashSet<string> replaced = [.. next.Values.Select(value => value.Family), .. next.Keys.Select(labels => labels.MetricName)];
        foreach ((LabelSet labels, PushedValue value) in series)
        {
            if (value.Family == FailureTime || !(replacesAll || replaced.Contains(value.Family) || replaced.Contains(labels.MetricName)))
            {
                next[labels] = value;
            }
        }

        return WithTime(next, PushTime, nowNs);
    }

    /// <summary>The group after a rejected push, which does not create one.</summary>
    public PushedGroup AfterFailure(long nowNs) => Exists ? WithTime(new(series), FailureTime, nowNs) : this;

    private PushedGroup WithTime(Dictionary<LabelSet, PushedValue> next, string name, long nowNs)
    {
        LabelSet labels = LabelSet.OfMetric(name, [.. id.Key.Select(label => (label.Name, label.Value))]);
        next[labels] = new PushedValue(name, Timestamps.ToMilliseconds(nowNs) / 1e3);
        return new PushedGroup(id, next);
    }
}
