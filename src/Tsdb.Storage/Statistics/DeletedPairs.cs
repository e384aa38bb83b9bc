using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Postings;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Statistics;

/// <summary>Counts the fully deleted head series by <c>name=value</c> pair, so that statistics can exclude them.</summary>
internal sealed class DeletedPairs
{
    private readonly Dictionary<(string Name, string Value), long> _counts = [];

    /// <summary>Counts the pairs of the deleted series.</summary>
    /// <param name="tables">The shards' series.</param>
    /// <param name="slots">The deleted slots, by shard.</param>
    /// <param name="space">The namespace whose series are counted.</param>
    public DeletedPairs(SeriesTable[] tables, HashSet<uint>[] slots, SeriesNamespace space)
    {
        var buffer = new ArrayBufferWriter<byte>(512);
        for (int shard = 0; shard < tables.Length; shard++)
        {
            foreach (uint slot in slots[shard].Where(tables[shard].Contains))
            {
                buffer.ResetWrittenCount();
                tables[shard].CopyLabels(slot, buffer);
                ReadOnlySpan<byte> labels = buffer.WrittenSpan;
                SeriesCount += space.Contains(labels) ? 1 : 0;
                while (!labels.IsEmpty)
                {
                    LabelView label = CanonicalLabels.TakeFirst(ref labels);
                    (string, string) pair = (Text.UTF8.GetString(label.Name), Text.UTF8.GetString(label.Value));
                    _counts[pair] = _counts.GetValueOrDefault(pair) + 1;
                }
            }
        }
    }

    /// <summary>The number of the namespace's deleted series.</summary>
    public long SeriesCount { get; }

    /// <summary>The number of deleted series that have a pair.</summary>
    public long CountOf(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        SeriesCount == 0 ? 0 : _counts.GetValueOrDefault((Text.UTF8.GetString(name), Text.UTF8.GetString(value)));
}
