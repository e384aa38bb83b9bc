using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Deletion;

/// <summary>A deterministic random history of writes and deletions, and its expected result.</summary>
internal sealed class DeletionHistory(int seed)
{
    private static readonly LabelSet[] Series =
        [.. Enumerable.Range(0, 6).Select(i => LabelSet.OfMetric(i < 3 ? "cpu" : "mem", ("host", $"h{i % 3}"), ("zone", i % 2 == 0 ? "a" : "b")))];

    private static readonly LabelMatcher[][] Selectors =
    [
        [new(MatchType.Equal, "__name__", "cpu")],
        [new(MatchType.Matches, "host", "h[01]"), new(MatchType.NotEqual, "zone", "b")],
        [new(MatchType.NotEqual, "host", "h2")],
        [new(MatchType.Equal, "host", "h1")],
        [],
    ];

    private const int SpanNs = 400; // a small range, so that steps overlap

    /// <summary>True for a step that deletes: the others write.</summary>
    public bool IsDeletion(int step) => RandomOf(step).Next(4) == 0;

    /// <summary>Runs a step.</summary>
    public Task RunAsync(EngineHarness harness, int step)
    {
        (LabelMatcher[] selector, TimeRange range) = DeletionOf(step);
        return IsDeletion(step)
            ? harness.Engine.DeleteAsync([selector], range, CancellationToken.None)
            : harness.WriteAsync(SamplesOf(step));
    }

    /// <summary>The expected samples after a number of steps.</summary>
    public Dictionary<(LabelSet Labels, long TimestampNs), double> After(int steps)
    {
        var samples = new Dictionary<(LabelSet, long), double>();
        for (int step = 0; step < steps; step++)
        {
            if (!IsDeletion(step))
            {
                foreach ((LabelSet labels, long timestampNs, double value) in SamplesOf(step))
                {
                    samples[(labels, timestampNs)] = value;
                }

                continue;
            }

            (LabelMatcher[] selector, TimeRange range) = DeletionOf(step);
            foreach ((LabelSet labels, long timestampNs) in samples.Keys.ToList())
            {
                if (range.Contains(timestampNs)
                    && Array.TrueForAll(selector, matcher => matcher.Matches(CanonicalLabels.ValueOf(labels.Canonical, matcher.NameUtf8.Span))))
                {
                    samples.Remove((labels, timestampNs));
                }
            }
        }

        return samples;
    }

    /// <summary>Reads all samples of an engine.</summary>
    public static Dictionary<(LabelSet Labels, long TimestampNs), double> Read(EngineHarness harness) => harness.ReadAll()
        .SelectMany(series => series.Value.Select(sample => (series.Key, sample)))
        .ToDictionary(found => (found.Key, found.sample.TimestampNs), found => found.sample.Value);

    // Mostly in order, some late. Few distinct values, so that a deleted sample is often rewritten identically.
    private (LabelSet Labels, long TimestampNs, double Value)[] SamplesOf(int step)
    {
        Random random = RandomOf(step);
        return [.. Enumerable.Range(0, random.Next(1, 30)).Select(i => (
            Series[random.Next(Series.Length)],
            random.Next(3) == 0 ? random.Next(SpanNs) : (step * 10) + (long)i,
            (double)random.Next(3)))];
    }

    private (LabelMatcher[] Selector, TimeRange Range) DeletionOf(int step)
    {
        Random random = RandomOf(step);
        random.Next();
        long fromNs = random.Next(4) == 0 ? long.MinValue : random.Next(SpanNs);
        return (Selectors[random.Next(Selectors.Length)], new TimeRange(
            fromNs, random.Next(4) == 0 ? long.MaxValue : Math.Max(fromNs, 0) + random.Next(SpanNs / 2)));
    }

    private Random RandomOf(int step) => new((seed * 1000) + step);
}
