using Tsdb.Storage.Blocks.Writing.Files;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Reads the keys of one run and the rows that have each, see <see cref="RunListWriter"/>. Used by one thread.</summary>
/// <param name="reader">The run's part of the file.</param>
internal sealed class RunListReader(ScratchReader reader) : IKeySequence
{
    private readonly SortedTextReader _keys = new(reader);

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Key => _keys.Current;

    /// <summary>The number of rows that have the key.</summary>
    public int RowCount { get; private set; }

    /// <summary>The first row, as a block-wide row number.</summary>
    public uint FirstRow { get; private set; }

    /// <summary>The last row.</summary>
    public uint LastRow { get; private set; }

    /// <summary>The bytes of row gaps not yet copied; 0 if the rows are consecutive.</summary>
    public int GapBytes { get; private set; }

    /// <inheritdoc/>
    public bool MoveNext()
    {
        while (GapBytes > 0)
        {
            GapBytes -= reader.ReadSome(GapBytes).Length;
        }

        if (reader.Remaining == 0)
        {
            return false;
        }

        _keys.Read();
        RowCount = reader.ReadCount();
        FirstRow = (uint)reader.ReadVarint();
        LastRow = FirstRow + (RowCount == 1 ? 0 : (uint)reader.ReadVarint());
        GapBytes = LastRow - FirstRow == (uint)RowCount - 1 ? 0 : reader.ReadCount();
        return true;
    }

    /// <summary>Appends the row gaps in posting list encoding.</summary>
    public void CopyGaps(ScratchFile postings)
    {
        if (GapBytes == 0)
        {
            WriteZeros(postings, RowCount - 1);
        }

        while (GapBytes > 0)
        {
            ReadOnlySpan<byte> some = reader.ReadSome(GapBytes);
            postings.Write(some);
            GapBytes -= some.Length;
        }
    }

    private static void WriteZeros(ScratchFile postings, int count)
    {
        Span<byte> zeros = stackalloc byte[256];
        zeros.Clear();
        for (int left = count; left > 0; left -= zeros.Length)
        {
            postings.Write(zeros[..Math.Min(left, zeros.Length)]);
        }
    }
}
