using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Schema;

namespace Tsdb.Storage.Packing;

/// <summary>Knows the tables of a database, and which of them are short enough to pack. Safe for concurrent use.</summary>
/// <param name="options">The limits.</param>
internal sealed class TablePacker(PackingOptions options)
{
    private const int SampledSeries = 16;

    public PackingOptions Options => options;

    /// <summary>Returns the schema catalogs. Set once they are open.</summary>
    public Func<SchemaState> Catalogs { get; set; } = () => SchemaState.Empty;

    /// <summary>Returns the tables that a new block may have as packs.</summary>
    public IEnumerable<FieldPostings> FindTables() => TableFields.Of(Catalogs()).Select(table => new FieldPostings(table, []));

    /// <summary>Returns true if some sources together may have many short series of a table. It examines only a few.</summary>
    public bool SeemsShort(FieldPostings table, IReadOnlyList<LooseSource> sources, int maxMeanSamples)
    {
        if (sources.Sum(source => (long)source.Index.SeriesCount) < options.MinTagSets)
        {
            return false;
        }

        (int Count, int Column)[] largest = [.. sources.Select(source => table.FindLargest(source.Index))];
        if (largest.Sum(field => (long)field.Count) < options.MinTagSets)
        {
            return false;
        }

        int most = largest.Index().MaxBy(field => field.Item.Count).Index;
        return MedianSamples(table, sources[most], largest[most].Column) < maxMeanSamples;
    }

    /// <summary>Lists the series of a table as rows; returns null if they do not suit a pack.</summary>
    public LooseRows? TryList(
        FieldPostings table, IReadOnlyList<LooseSource> sources, TimeRange range, int maxMeanSamples, Action<int>? onProgress,
        CancellationToken cancellationToken) =>
        LooseRows.TryCreate(sources, new LooseSurvey(table, range, maxMeanSamples, onProgress), options.GroupRows, cancellationToken);

    // Idle series, which linger in the head, have no samples and do not count.
    private static long MedianSamples(FieldPostings table, LooseSource source, int column)
    {
        var series = new PostingBuffer();
        table.Select(source.Index, column, series, CancellationToken.None);
        List<long> counts = [];
        List<ChunkSlice> chunks = [];
        for (int i = 0; i < series.Count; i += Math.Max(1, series.Count / SampledSeries))
        {
            chunks.Clear();
            source.Find(series.Items[i], table.Table.Fields[column].IsTyped ? SampleKind.Histogram : SampleKind.Float, TimeRange.All, chunks);
            counts.Add(chunks.Sum(chunk => (long)chunk.Count));
        }

        long[] active = [.. counts.Where(count => count > 0).Order()];
        return active is [] ? 0 : active[active.Length / 2];
    }
}
