using System.Buffers;
using System.Collections;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Packing;

namespace Tsdb.Storage.Compaction;

/// <summary>Divides the inputs of a compaction into the tables that it writes as packs, and the series that get chunks of their own. Not thread-safe.</summary>
/// <param name="inputs">The local blocks, oldest writes first.</param>
/// <param name="masks">The mask of each.</param>
/// <param name="missing">In a repair, receives the corrupt chunks; otherwise null.</param>
internal sealed class PackedTables(IReadOnlyList<Block> inputs, ISeriesMask?[] masks, MissingChunks? missing)
{
    private const int SampledTagSets = 16; // of each source

    private readonly BitArray?[] _takenRows = new BitArray?[inputs.Count]; // the indexed series that go into packs
    private readonly HashSet<Pack> _takenPacks = [];
    private readonly List<(TenantId, RowSource[])> _tables = [];

    /// <summary>The owner and the sources of each table to pack.</summary>
    public IReadOnlyList<(TenantId Tenant, RowSource[] Sources)> All => _tables;

    /// <summary>Takes a table if it has many short series.</summary>
    public void Consider(FieldPostings table, TablePacker packer, CancellationToken cancellationToken)
    {
        LooseSource[] loose = [.. inputs.Select((_, input) => LooseSourceOf(input))];
        PackedField[][][] packs = [.. inputs.Select(input => input.Packs?.Of(table.Table.Tenant, table.Table.Fields).ToArray() ?? [])];
        int maxSamples = packer.Options.MaxCompactedSamples;
        bool hasPacks = packs.Any(own => own.Length > 0);
        if (hasPacks ? packs.SelectMany(own => own).Any(pack => HasOtherFields(pack, table.Table)) : !packer.SeemsShort(table, loose, maxSamples))
        {
            return;
        }

        List<RowSource> sources = [];
        var listed = new LooseRows?[inputs.Count];
        for (int input = 0; input < inputs.Count; input++)
        {
            listed[input] = packer.TryList(table, [loose[input]], TimeRange.All, maxSamples, onProgress: null, cancellationToken);
            if (listed[input] is not { } rows)
            {
                return;
            }

            sources.AddRange([rows, .. packs[input].Select(pack => RowsOf(input, pack))]);
        }

        sources.RemoveAll(source => source.GroupCount == 0);
        if (AreShort(sources, packer.Options))
        {
            _tables.Add((table.Table.Tenant, [.. sources]));
            _takenPacks.UnionWith(packs.SelectMany(own => own).Select(pack => pack[0].Pack));
            Take(listed);
        }
    }

    /// <summary>Returns the other series of an input, as runs that are each sorted by labels.</summary>
    public IEnumerable<IEnumerable<int>> OtherRowsOf(int input)
    {
        IEnumerable<int> indexed = Enumerable.Range(0, (int)inputs[input].SeriesLimit);
        IEnumerable<PackedField> unpacked = inputs[input].Packs?.Fields.Where(field => !_takenPacks.Contains(field.Pack)) ?? [];
        return [_takenRows[input] is { } taken ? indexed.Where(row => !taken[row]) : indexed, .. unpacked.Select(field => field.RowsByLabels())];
    }

    // A table that was dropped and written again may have lost fields.
    private static bool HasOtherFields(PackedField[] pack, TableFields table) => pack.ExceptBy(table.Fields, field => field.Column.Field).Any();

    private static bool AreShort(List<RowSource> sources, PackingOptions options)
    {
        if (sources.Count == 0 || TagSets.NamesOf(sources.Select(source => source.TagSets)).Length > TagSets.MaxTags)
        {
            return false;
        }

        double tagSets = EstimateTagSets(sources);
        long rows = sources.SelectMany(source => source.Fields.Select((field, column) => (Field: field, Count: source.CountSamples(column))))
            .GroupBy(column => column.Field)
            .Max(same => same.Sum(column => column.Count));
        return tagSets >= options.MinTagSets && rows < tagSets * options.MaxCompactedSamples;
    }

    // A tag set that n sources have counts as 1/n in each.
    private static double EstimateTagSets(List<RowSource> sources)
    {
        string[] names = TagSets.NamesOf(sources.Select(source => source.TagSets));
        (TagColumn?[] Tags, int Count)[] all = [.. sources.Select(source => (Array.ConvertAll(names, source.TagSets.Find), source.TagSets.Count))];
        (ArrayBufferWriter<byte> key, ArrayBufferWriter<byte> scratch) = (new(), new());
        return Math.Round(all.Sum(own => own.Count * Enumerable.Range(0, SampledTagSets).Average(sample => 1.0 / CountHolders(own, sample))));

        int CountHolders((TagColumn?[] Tags, int Count) own, int sample)
        {
            key.ResetWrittenCount();
            TagSets.WriteKey(own.Tags, (int)((long)own.Count * sample / SampledTagSets), key);
            return all.Count(other => MergeInput.Seek(other.Tags, 0, other.Count, key.WrittenSpan, scratch, out bool isEqual) >= 0 && isEqual);
        }
    }

    private PackedRows RowsOf(int input, PackedField[] pack)
    {
        Action<RowField, ChunkEntry, CorruptionException>? onCorrupt =
            missing is null ? null : (_, frame, cause) => missing.Add(inputs[input].Meta.Id, frame, input, cause);
        return new PackedRows(pack[0].Pack, new BlockPackStore(inputs[input], pack, masks[input], onCorrupt));
    }

    private LooseSource LooseSourceOf(int input) => new(inputs[input], (series, kind, range, into) =>
    {
        (Block block, int first, bool hasOpaque) = (inputs[input], into.Count, true);
        if (kind == SampleKind.Float)
        {
            hasOpaque = block.CollectChunks(series, range, input, into, missing);
        }
        else
        {
            block.CollectOpaque(series, range, input, into, missing);
        }

        if (masks[input] is { } mask)
        {
            MaskedChunks.Hide(mask, series, range, into, first);
        }

        return hasOpaque;
    });

    private void Take(LooseRows?[] listed)
    {
        for (int input = 0; input < inputs.Count; input++)
        {
            foreach (LooseSeries series in listed[input]!.Series)
            {
                (_takenRows[input] ??= new BitArray((int)inputs[input].SeriesLimit))[(int)series.Series] = true;
            }
        }
    }
}
