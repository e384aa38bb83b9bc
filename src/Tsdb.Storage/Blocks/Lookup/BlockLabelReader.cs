using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>Reads labels from a block, with a row reader that it borrows until it is closed.</summary>
/// <param name="index">The block's label index.</param>
/// <param name="file">Its file.</param>
/// <param name="names">The wanted label names, sorted; null for all.</param>
internal sealed class BlockLabelReader(BlockLabelIndex index, BlockFile file, byte[][]? names) : LabelReader
{
    private readonly SeriesRowReader _rows = index.TakeReader();
    private int _unfinishedReads; // corruption leaves the row reader in an invalid state

    /// <inheritdoc/>
    public override ReadOnlySpan<byte> Read(uint series)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(series, index.SeriesLimit);
        _unfinishedReads++;
        ReadOnlySpan<byte> labels = names is null ? _rows.Read((int)series) : _rows.Read((int)series, names);
        file.Confirm();
        _unfinishedReads--;
        return labels;
    }

    /// <inheritdoc/>
    public override void Close()
    {
        if (_unfinishedReads == 0)
        {
            index.ReturnReader(_rows);
        }
    }
}
