using Tsdb.Conformance.Tests.Reading;
using Tsdb.Testing.Reading;
using Tsdb.Tool.SeriesNotation;

namespace Tsdb.Conformance.Tests.Running;

/// <summary>Appends the samples of a <c>load</c> command to a source.</summary>
internal static class ScriptLoader
{
    private const long NsPerMs = 1_000_000;

    public static void Load(InMemorySeriesSource source, LoadCommand load)
    {
        // A series that appears twice is loaded from its last line only.
        foreach (SeriesLine line in load.Series.GroupBy(static line => line.Labels).Select(static lines => lines.Last()))
        {
            InMemorySeries series = source.Series(line.Labels);
            for (int i = 0; i < line.Items.Count; i++)
            {
                long timestampNs = i * load.StepMs * NsPerMs;
                if (line.Items[i].Histogram is { } histogram)
                {
                    series.Append(timestampNs, histogram.ToStored());
                }
                else if (line.Items[i].Value is { } value)
                {
                    series.Append(timestampNs, value);
                }
            }
        }

        if (load.WithCustomBuckets)
        {
            ConvertedHistograms.Load(source, load);
        }
    }
}
