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
    /// <remarks>The pairs include the label that names a row's column.</remarks>
    public IPairReader ReadPairs() => block.ReadPairs();

    /// <inheritdoc/>
    public void CopyLabels(uint series, IBufferWriter<byte> canonicalLabels)
    {
        var labels = new ArrayBufferWriter<byte>(512);
        block.CopyLabels(series, labels);
        canonicalLabels.Write(RollupLabel.SeriesOf(labels.WrittenSpan));
    }
}
