using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Rollups;

/// <summary>The watermarks of a rollup block: for each rule and day, the last write that is rolled up in it. Immutable.</summary>
internal sealed class RollupWatermarks
{
    private readonly Dictionary<string, Dictionary<long, SequenceNumber>> _byRule = [];

    private RollupWatermarks()
    {
    }

    /// <summary>Returns the watermark; null if the block does not cover the day.</summary>
    public SequenceNumber? LastOf(string rule, long day) =>
        _byRule.TryGetValue(rule, out Dictionary<long, SequenceNumber>? days) && days.TryGetValue(day, out SequenceNumber last) ? last : null;

    /// <summary>Returns true if a day is rolled up by any rule.</summary>
    public bool Has(long day)
    {
        foreach (Dictionary<long, SequenceNumber> days in _byRule.Values)
        {
            if (days.ContainsKey(day))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Reads the watermarks of a rollup block.</summary>
    /// <exception cref="Model.Errors.CorruptionException">The data is corrupt.</exception>
    public static RollupWatermarks Of(Block block)
    {
        var known = new RollupWatermarks();
        var rows = new PostingBuffer();
        SeriesSelector.Select(block, [RollupLabel.WatermarkRows], rows);
        using var reader = new MergedColumnReader();
        var chunks = new List<ChunkSlice>();
        foreach (uint row in rows.Items)
        {
            var labels = new System.Buffers.ArrayBufferWriter<byte>();
            block.CopyLabels(row, labels);
            chunks.Clear();
            block.CollectChunks(row, TimeRange.All, rank: 0, chunks);
            reader.Reset(chunks, TimeRange.All);
            known._byRule[RollupLabel.RuleOf(LabelSet.FromTrusted(labels.WrittenSpan))] = Read(reader);
        }

        return known;
    }

    private static Dictionary<long, SequenceNumber> Read(MergedColumnReader reader)
    {
        var days = new Dictionary<long, SequenceNumber>();
        while (reader.MoveNext())
        {
            long[] starts = new long[reader.Current.Count];
            double[] writes = new double[starts.Length];
            reader.Read(starts, writes);
            for (int i = 0; i < starts.Length; i++)
            {
                days[starts[i]] = new SequenceNumber((ulong)writes[i]);
            }
        }

        return days;
    }
}
