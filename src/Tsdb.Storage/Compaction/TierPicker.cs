using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Compaction;

/// <summary>Picks the compactions that turn each unit of <see cref="TierWindows"/> into one block. Not thread-safe.</summary>
/// <param name="windows">The units.</param>
/// <param name="time">The clock.</param>
internal sealed class TierPicker(TierWindows windows, TimeProvider time)
{
    // During a backfill, compacting after every flush would rewrite and upload each window many times.
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromHours(1);

    private SequenceNumber _lastWrite;
    private long _lastWriteSeen;
    private long _lastQuiet = time.GetTimestamp();

    /// <summary>Returns the next compaction, or null.</summary>
    /// <param name="blocks">The eligible blocks, which must contain every write up to their last one.</param>
    /// <param name="keptFromNs">Older samples have expired.</param>
    /// <param name="settles">True for a full compaction, which leaves one local block in a unit.</param>
    /// <param name="mayDownload">False to leave tiered blocks as they are.</param>
    public CompactionJob? Next(IReadOnlyList<BlockMeta> blocks, long keptFromNs, bool settles, bool mayDownload)
    {
        TierUnit[] units = [.. windows.UnitsOf(blocks)];
        return units.Length == 0 || !(settles || IsQuiet(units)) ? null : (
            from unit in units
            let chosen = Choose(unit, settles)
            where chosen.Count > 0
            let inputs = SequenceClosure.Of(chosen, blocks)
            where mayDownload || inputs.All(input => input.Tier is null)
            select new CompactionJob(inputs, OutputsOf(inputs, unit.OutputTier, keptFromNs), Math.Max(windows.Tier + 2, inputs.Max(input => input.Level))))
            .FirstOrDefault();
    }

    private IReadOnlyList<BlockMeta> Choose(TierUnit unit, bool settles)
    {
        if (unit.Local.Any(windows.IsSpanning))
        {
            return unit.Local;
        }

        bool isScattered = unit.Local is not [{ Level: > 0 }];
        return unit.Tiered.Count == 0 ? (isScattered ? unit.Local : [])
            : unit.IsPending ? [.. unit.Local, .. unit.Tiered]
            : unit.Local.Count >= CompactionPicker.FanIn || (settles && isScattered) ? unit.Local
            : [];
    }

    private bool IsQuiet(TierUnit[] units)
    {
        if (units.SelectMany(unit => unit.Local).Max(block => block.MaxSequence) is var lastWrite && lastWrite > _lastWrite)
        {
            (_lastWrite, _lastWriteSeen) = (lastWrite, time.GetTimestamp());
        }

        TimeSpan delay = time.GetElapsedTime(_lastQuiet);
        if (time.GetElapsedTime(_lastWriteSeen) >= QuietPeriod || delay >= MaxDelay + QuietPeriod)
        {
            _lastQuiet = time.GetTimestamp();
            return true;
        }

        return delay >= MaxDelay;
    }

    // One output for each window that is due. The times around them are split as any compaction would.
    private List<TimeRange> OutputsOf(IReadOnlyList<BlockMeta> inputs, int outputTier, long keptFromNs)
    {
        IReadOnlyList<TimeRange> usual = OutputWindows.Of(inputs, keptFromNs, windows.Tier);
        long firstRecent = windows.FirstRecent;
        var outputs = new List<TimeRange>();
        long nextNs = keptFromNs;
        foreach (TimeRange window in inputs.Where(windows.Includes).SelectMany(DueWindowsOf).Distinct().OrderBy(window => window.MinTimeNs))
        {
            AddUsual(window.MinTimeNs > nextNs ? new TimeRange(nextNs, window.MinTimeNs - 1) : new TimeRange(1, 0));
            outputs.Add(window with { MinTimeNs = Math.Max(window.MinTimeNs, keptFromNs) });
            nextNs = Math.Max(nextNs, window.MaxTimeNs + 1);
        }

        AddUsual(new TimeRange(nextNs, long.MaxValue));
        outputs.RemoveAll(output => output.IsEmpty);
        return outputs;

        void AddUsual(TimeRange gap) => outputs.AddRange(usual.Select(gap.Intersect));

        IEnumerable<TimeRange> DueWindowsOf(BlockMeta block)
        {
            long first = CompactionTiers.WindowOf(outputTier, block.Range.MinTimeNs);
            return Enumerable.Range(0, (int)(CompactionTiers.WindowOf(outputTier, block.Range.MaxTimeNs) - first + 1))
                .Select(offset => CompactionTiers.RangeOf(outputTier, first + offset))
                .TakeWhile(window => windows.WindowOf(window.MinTimeNs) < firstRecent);
        }
    }
}
