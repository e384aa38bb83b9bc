using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Compaction;

/// <summary>Splits the inputs' time range into output windows: short ones for dense data, long ones for sparse data.</summary>
/// <param name="inputs">The blocks.</param>
/// <param name="keptFromNs">Older samples have expired.</param>
/// <param name="finest">The tier of the shortest windows wanted.</param>
internal sealed class OutputWindows(IReadOnlyList<BlockMeta> inputs, long keptFromNs, int finest)
{
    private readonly List<TimeRange> _windows = [];

    /// <summary>The windows, ascending; each ends at an edge of its tier or of the inputs.</summary>
    public static IReadOnlyList<TimeRange> Of(IReadOnlyList<BlockMeta> inputs, long keptFromNs, int finest)
    {
        var windows = new OutputWindows(inputs, keptFromNs, finest);
        windows.Split();
        return windows._windows;
    }

    private void Split()
    {
        var all = new TimeRange(Math.Max(inputs.Min(input => input.Range.MinTimeNs), keptFromNs), inputs.Max(input => input.Range.MaxTimeNs));
        if (!all.IsEmpty)
        {
            Split(all, CompactionTiers.Sparse + 1);
        }
    }

    private void Split(TimeRange part, int tier)
    {
        if (tier <= CompactionTiers.Sparse && (tier <= finest || SamplesIn(part) < CompactionTiers.DenseSamples))
        {
            _windows.Add(part);
            return;
        }

        // Jump from block to block, because distant samples can have many empty windows between them.
        int shorter = tier - 1;
        long nextNs = part.MinTimeNs;
        while (NextHeld(nextNs) is long fromNs && fromNs <= part.MaxTimeNs)
        {
            TimeRange window = CompactionTiers.RangeOf(shorter, CompactionTiers.WindowOf(shorter, fromNs));
            var within = new TimeRange(Math.Max(window.MinTimeNs, part.MinTimeNs), Math.Min(window.MaxTimeNs, part.MaxTimeNs));
            Split(within, shorter);
            if (within.MaxTimeNs == long.MaxValue)
            {
                return;
            }

            nextNs = within.MaxTimeNs + 1;
        }
    }

    private long? NextHeld(long fromNs)
    {
        long? next = null;
        foreach (BlockMeta input in inputs)
        {
            if (input.Range.MaxTimeNs >= fromNs)
            {
                next = Math.Min(next ?? long.MaxValue, Math.Max(input.Range.MinTimeNs, fromNs));
            }
        }

        return next;
    }

    /// <summary>Estimates the number of samples in a range, assuming that each block's samples are evenly spread.</summary>
    private double SamplesIn(TimeRange range)
    {
        double samples = 0;
        foreach (BlockMeta input in inputs)
        {
            double fromNs = Math.Max(input.Range.MinTimeNs, range.MinTimeNs);
            double toNs = Math.Min(input.Range.MaxTimeNs, range.MaxTimeNs);
            double spanNs = (double)input.Range.MaxTimeNs - input.Range.MinTimeNs + 1;
            samples += toNs < fromNs ? 0 : input.SampleCount * ((toNs - fromNs + 1) / spanNs);
        }

        return samples;
    }
}
