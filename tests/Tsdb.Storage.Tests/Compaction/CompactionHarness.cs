using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Files;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Rollups;
using Tsdb.Storage.Tests.Blocks;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Compaction;

/// <summary>Writes and compacts blocks on an in-memory file system.</summary>
internal sealed class CompactionHarness : IDisposable
{
    private readonly InMemoryFileSystem _disk = TestBlock.NewDisk();
    private readonly List<Block> _blocks = [];

    public CompactionHarness() => Files = new BlockFiles(
        new DataDirectory("/data"), _disk, TimeProvider.System, new Random(7), NullLogger.Instance);

    public BlockFiles Files { get; }

    /// <summary>The entries of the blocks directory.</summary>
    public IReadOnlyList<string> Directories => _disk.List(TestBlock.BlocksDirectory);

    /// <summary>Publishes a block with a single sequence number.</summary>
    public Block Write(IEnumerable<TestSeries> series, ulong sequence)
    {
        using BlockWriter writer = Files.Create(TenantId.Default, level: 0, new SequenceNumber(sequence), new SequenceNumber(sequence));
        TestBlock.Fill(writer, series, samplesPerChunk: 7);
        return Keep(Files.Publish(writer));
    }

    /// <summary>Compacts blocks, given oldest first, into level 1 blocks without the masked samples.</summary>
    public IReadOnlyList<Block> Compact(IReadOnlyList<Block> inputs, IReadOnlyList<TimeRange> windows, params IMaskOrigin[] origins) =>
        Run(new CompactionJob([.. inputs.Select(input => input.Meta)], windows, Level: 1), inputs, new SampleMasks(origins));

    /// <summary>Rolls up a block of samples of one day.</summary>
    public Block RollUp(Block input, params RollupRule[] rules)
    {
        long day = Days.StartOf(input.Meta.Range.MinTimeNs);
        var plan = new RollupPlan(rules, [.. rules.Select(_ => true)], [true]);
        return Run(new CompactionJob([input.Meta], [new TimeRange(day, day + Days.LengthNs - 1)], Level: 2) { RollUp = plan }, [input], new SampleMasks([]))
            .Single();
    }

    public void Dispose() => _blocks.ForEach(block => block.Release());

    private IReadOnlyList<Block> Run(CompactionJob job, IReadOnlyList<Block> inputs, SampleMasks masks)
    {
        using var merger = new BlockCompactor(job, inputs, masks, deletionsThrough: default, Files);
        while (merger.Advance())
        {
        }

        return [.. merger.TakeOutputs().Select(Keep)];
    }

    private Block Keep(Block block)
    {
        _blocks.Add(block);
        return block;
    }
}
