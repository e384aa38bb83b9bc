using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Lookup;
using Tsdb.Storage.Blocks.Writing.Files;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Writes the label index sections (symbols, labels, series, postings and virtual shards) in bounded memory. Not thread-safe.</summary>
/// <remarks>
/// Series are indexed in runs of about 10,000, which are sorted, spilled to scratch files, and merged at the end (Heinz, Zobel: Efficient single-pass index
/// construction for text databases, JASIST 2003). Memory then grows by only about 1 byte per pair per run.
/// </remarks>
/// <param name="scratch">Stores runs and unfinished sections.</param>
/// <param name="run">The buffer for the current run.</param>
internal sealed class LookupBuilder(ScratchSpace scratch, SeriesRun run)
{
    private readonly RunFiles _files = new(scratch);
    private RunWriter? _writer; // created when the first run ends

    public int SeriesCount => _files.SeriesCount + run.Count;

    /// <summary>Adds the next series.</summary>
    /// <param name="canonicalLabels">Labels that sort after those of the previous series.</param>
    public void Add(ReadOnlySpan<byte> canonicalLabels)
    {
        if (run.IsFull)
        {
            EndRun();
        }

        run.Add(canonicalLabels);
    }

    /// <summary>Writes the sections.</summary>
    /// <param name="file">The index file.</param>
    /// <param name="filter">Receives every distinct name=value pair; null when the block has no filter.</param>
    public void Write(BlockFileWriter file, BloomFilterBuilder? filter)
    {
        EndRun();
        var postings = new PostingsBuilder(scratch);
        var labels = new LabelsBuilder(scratch);
        AscendingNumbers[] numbersByRun = MergePairs(postings, labels, filter);
        List<(ushort Shard, uint Postings)> shards = MergeShards(postings);
        labels.Write(file);
        WriteRows(numbersByRun, file);
        postings.Write(file);
        file.WriteSection(SectionType.VirtualShards, VirtualShards.Build(shards).Payload);
    }

    private void EndRun()
    {
        _writer ??= new RunWriter(_files);
        _writer.Write(run);
        run.Clear();
    }

    // Assigns block-wide ids to the pairs, and returns each run's mapping to them.
    private AscendingNumbers[] MergePairs(PostingsBuilder postings, LabelsBuilder labels, BloomFilterBuilder? filter)
    {
        IReadOnlyList<RunListReader> runs = _files.OpenPairs();
        AscendingNumbers[] numbersByRun = [.. runs.Select(_ => new AscendingNumbers())];
        var merge = new KeyMerge<RunListReader>(runs);
        while (merge.MoveNext())
        {
            filter?.Add(merge.Key);
            uint number = labels.Add(merge.Key, postings.Add(runs, merge.Holders));
            foreach (int holder in merge.Holders)
            {
                numbersByRun[holder].Add(number);
            }
        }

        return numbersByRun;
    }

    private List<(ushort Shard, uint Postings)> MergeShards(PostingsBuilder postings)
    {
        IReadOnlyList<RunListReader> runs = _files.OpenShards();
        var merge = new KeyMerge<RunListReader>(runs);
        var shards = new List<(ushort Shard, uint Postings)>();
        while (merge.MoveNext())
        {
            shards.Add((ShardKey.Read(merge.Key), postings.Add(runs, merge.Holders)));
        }

        return shards;
    }

    private void WriteRows(AscendingNumbers[] numbersByRun, BlockFileWriter file)
    {
        var rows = new SeriesRowsBuilder(scratch);
        uint[] numbers = new uint[_files.Runs.Max(written => written.PairCount)];
        foreach ((int index, ScratchReader part) in _files.OpenRows().Index())
        {
            int pair = 0;
            foreach (uint number in numbersByRun[index])
            {
                numbers[pair++] = number;
            }

            var reader = new RowReader(part, numbers);
            for (int row = 0; row < _files.Runs[index].SeriesCount; row++)
            {
                rows.Add(reader.Read());
            }
        }

        rows.Write(file);
    }
}
