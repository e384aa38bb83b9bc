using Tsdb.Storage.Blocks.Writing.Files;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>
/// The scratch files of the runs of a block that is being written: first a <see cref="RunWriter"/> appends to them, then they are read. Used by one thread.
/// </summary>
internal sealed class RunFiles(ScratchSpace scratch)
{
    private readonly List<RunParts> _runs = [];

    /// <summary>The rows of each run.</summary>
    public ScratchFile Rows { get; } = scratch.Create();

    /// <summary>The pairs of each run, and the rows that have each.</summary>
    public ScratchFile Pairs { get; } = scratch.Create();

    /// <summary>The virtual shards of each run, and the rows in each.</summary>
    public ScratchFile Shards { get; } = scratch.Create();

    /// <summary>The total number of series in the runs.</summary>
    public int SeriesCount { get; private set; }

    /// <summary>The runs.</summary>
    public IReadOnlyList<RunParts> Runs => _runs;

    /// <summary>Records the end of a run.</summary>
    public void EndRun(int seriesCount, int pairCount)
    {
        _runs.Add(new RunParts(seriesCount, pairCount, Rows.LengthBytes, Pairs.LengthBytes, Shards.LengthBytes));
        SeriesCount = checked(SeriesCount + seriesCount);
    }

    /// <summary>Opens the pairs of each run.</summary>
    public IReadOnlyList<RunListReader> OpenPairs() => [.. Open(Pairs, run => run.PairsEnd).Select(part => new RunListReader(part))];

    /// <summary>Opens the virtual shards of each run.</summary>
    public IReadOnlyList<RunListReader> OpenShards() => [.. Open(Shards, run => run.ShardsEnd).Select(part => new RunListReader(part))];

    /// <summary>Opens the rows of each run, one after the other.</summary>
    public IEnumerable<ScratchReader> OpenRows() => Open(Rows, run => run.RowsEnd);

    private IEnumerable<ScratchReader> Open(ScratchFile file, Func<RunParts, long> endOf)
    {
        long start = 0;
        foreach (RunParts run in _runs)
        {
            yield return new ScratchReader(file, start, endOf(run));
            start = endOf(run);
        }
    }
}
