using System.Buffers;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Rollups;

/// <summary>
/// The label index of a rollup block. Each series is identified by its first row and has the labels of its raw series. Safe for concurrent use.
/// </summary>
/// <param name="block">The block; the caller holds it.</param>
internal sealed class RollupIndex(Block block) : ILabelIndex
{
    /// <inheritdoc/>
    public int SeriesCount => block.SeriesCount;

    /// <inheritdoc/>
    public uint SeriesLimit => block.SeriesLimit;

    /// <inheritdoc/>
    public void CopyAll(PostingBuffer postings) => block.CopyPostings(RollupLabel.First.NameUtf8.Span, RollupLabel.First.ValueUtf8.Span, postings);

    /// <inheritdoc/>
    public int CountPostings(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) => block.CountPostings(name, value);

    /// <inheritdoc/>
    public void CopyPostings(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, PostingBuffer postings) => block.CopyPostings(name, value, postings);

    /// <inheritdoc/>
    public void VisitValues<TVisitor>(ReadOnlySpan<byte> name, ref TVisitor visitor)
        where TVisitor : ILabelValueVisitor, allows ref struct => block.VisitValues(name, ref visitor);

    /// <inheritdoc/>
    public IReadOnlyList<byte[]> Names() => [.. block.Names().Where(name => !name.AsSpan().StartsWith(RollupLabel.First.NameUtf8.Span))];

    /// <inheritdoc/>
    public void CopyLabels(uint series, IBufferWriter<byte> canonicalLabels)
    {
        var labels = new ArrayBufferWriter<byte>(512);
        block.CopyLabels(series, labels);
        canonicalLabels.Write(RollupLabel.SeriesOf(labels.WrittenSpan));
    }
}
