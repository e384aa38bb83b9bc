using System.Globalization;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Duplicates;

/// <summary>The series that record which batches were applied, one in each virtual shard. Specification: docs/formats/row-rules.md#marks-of-batches.</summary>
/// <remarks>A mark is a sample, so it is logged, replicated, moved and restored in one step with the rows of its virtual shard.</remarks>
internal static class BatchMarks
{
    private const string Metric = "batch_v1";

    private static readonly SeriesNamespace Space = SeriesNamespace.Of(new TenantId(0xFFFF_BA7C));
    private static readonly Lazy<byte[][]> Series = new(FindSeries);

    /// <summary>Returns the labels of a virtual shard's series, as stored.</summary>
    public static ReadOnlySpan<byte> LabelsOf(VirtualShard shard) => Series.Value[shard.Value];

    /// <summary>Adds the virtual shards that have the mark of a batch.</summary>
    public static void Read(ISeriesSource stored, BatchId id, HashSet<VirtualShard> marked)
    {
        using ISeriesCursor cursor = stored.Select(StoredCells.Selection([Space.Owner], new TimeRange(id.TimeNs, id.TimeNs)), CancellationToken.None);
        while (cursor.MoveNext())
        {
            if (cursor.Columns.ReadSamples().Any(sample => sample.Value == id.Value))
            {
                marked.Add(SeriesPlacement.VirtualShardOf(cursor.Labels));
            }
        }
    }

    private static byte[][] FindSeries()
    {
        byte[][] series = new byte[VirtualShard.Count][];
        for (int salt = 0, found = 0; found < series.Length; salt++)
        {
            ReadOnlySpan<byte> labels = Space.Stored(LabelSet.OfMetric(Metric, ("salt", salt.ToString(CultureInfo.InvariantCulture))).Canonical, []);
            ref byte[] own = ref series[SeriesPlacement.VirtualShardOf(labels).Value];
            found += own is null ? 1 : 0;
            own ??= labels.ToArray();
        }

        return series;
    }
}
