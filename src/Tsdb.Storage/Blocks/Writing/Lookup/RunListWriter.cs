using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>
/// Writes, for each run of series, keys in ascending order and the rows that have each; <see cref="RunListReader"/> reads them. Used by one thread.
/// </summary>
/// <remarks>
/// <code>
///  length of the prefix shared with the previous key, varint | suffix length, varint | suffix
///  | rows, varint | first row, varint | with two rows or more: last row, varint, minus the first
///  | unless the rows are consecutive: length of the gaps, varint | the gaps as in a posting list (docs/formats/blocks.md#postings)
/// </code>
/// </remarks>
/// <param name="file">The output file.</param>
internal sealed class RunListWriter(ScratchFile file)
{
    private readonly SortedTextWriter _keys = new(file);
    private readonly PayloadBuilder _gaps = new();

    /// <summary>Starts the next run.</summary>
    public void BeginRun() => _keys.Restart();

    /// <summary>Adds the next key.</summary>
    /// <param name="key">Must sort after the previous key.</param>
    /// <param name="rows">At least one row of the run, ascending.</param>
    /// <param name="firstRow">The run's first row in the block.</param>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<uint> rows, uint firstRow)
    {
        _keys.Write(key);
        file.WriteVarint((uint)rows.Length);
        file.WriteVarint(firstRow + rows[0]);
        if (rows.Length == 1)
        {
            return;
        }

        file.WriteVarint(rows[^1] - rows[0]);
        if (rows[^1] - rows[0] == (uint)rows.Length - 1)
        {
            return;
        }

        _gaps.Clear();
        for (int i = 1; i < rows.Length; i++)
        {
            _gaps.WriteVarint(rows[i] - rows[i - 1] - 1);
        }

        file.WriteVarint((uint)_gaps.LengthBytes);
        file.Write(_gaps.Payload);
    }
}
