using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Postings;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Statistics;

/// <summary>Counts the head series that statistics leave out, by <c>name=value</c> pair: fully deleted ones, and colocated copies.</summary>
internal sealed class OmittedSeries
{
    private readonly Dictionary<(string Name, string Value), long> _counts = [];

    /// <summary>Counts the pairs of those series.</summary>
    /// <param name="table">A shard's series.</param>
    /// <param name="deleted">Its deleted slots.</param>
    /// <param name="space">The namespace whose series are counted.</param>
    /// <param name="cancellationToken">Cancels the search for copies.</param>
    public OmittedSeries(SeriesTable table, HashSet<uint> deleted, SeriesNamespace space, CancellationToken cancellationToken)
    {
        var copies = new PostingBuffer();
        if (space.IsTyped)
        {
            SeriesSelector.Select(table, [space.Colocated], copies, cancellationToken);
        }

        var buffer = new ArrayBufferWriter<byte>(512);
        foreach (uint slot in deleted.Union(copies.Items.ToArray()).Where(table.Contains))
        {
            buffer.ResetWrittenCount();
            table.CopyLabels(slot, buffer);
            ReadOnlySpan<byte> labels = buffer.WrittenSpan;
            if (!space.Contains(labels))
            {
                continue;
            }

            DeletedCount += SeriesNamespace.IsColocated(labels) ? 0 : 1;
            while (!labels.IsEmpty)
            {
                LabelView label = CanonicalLabels.TakeFirst(ref labels);
                (string, string) pair = (Text.UTF8.GetString(label.Name), Text.UTF8.GetString(label.Value));
                _counts[pair] = _counts.GetValueOrDefault(pair) + 1;
            }
        }
    }

    /// <summary>The number of deleted series that <see cref="SeriesTable.CountOf"/> includes.</summary>
    public long DeletedCount { get; }

    /// <summary>The number of omitted series that have a pair, whose name is as stored.</summary>
    public long CountOf(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        _counts.Count == 0 ? 0 : _counts.GetValueOrDefault((Text.UTF8.GetString(name), Text.UTF8.GetString(value)));
}
