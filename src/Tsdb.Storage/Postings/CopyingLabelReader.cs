using System.Buffers;

namespace Tsdb.Storage.Postings;

/// <summary>Reads all labels of each series with <see cref="ILabelIndex.CopyLabels"/>.</summary>
internal sealed class CopyingLabelReader(ILabelIndex index) : LabelReader
{
    private readonly ArrayBufferWriter<byte> _labels = new();

    /// <inheritdoc/>
    public override ReadOnlySpan<byte> Read(uint series)
    {
        _labels.ResetWrittenCount();
        index.CopyLabels(series, _labels);
        return _labels.WrittenSpan;
    }
}
