using Tsdb.Model.Schema;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Rows;

/// <summary>Holds copies of some rows, and lists them by the partition of their keys. Reusable. Several threads may read it once it is split.</summary>
internal sealed class HashedRows(int columnCount, int[] keyColumns, BatchMemory memory)
{
    /// <summary>Fixed, so that no result depends on the number of workers.</summary>
    public const int PartitionCount = 1 << PartitionBits;

    private const int PartitionBits = 5;

    private readonly RowStore _store = new(columnCount, memory);
    private readonly int[] _bounds = new int[PartitionCount + 1];
    private long[] _hashes = [];
    private long[] _byCode = [];
    private int[] _rows = [];

    public int Count => _store.Count;

    public long SizeBytes => _store.SizeBytes;

    /// <summary>All rows, as of <see cref="Split"/>.</summary>
    public RowBatch Rows { get; private set; }

    public void Append(in RowBatch batch) => _store.Append(batch);

    public void Clear() => _store.Clear();

    /// <summary>Returns the ascending rows of a partition.</summary>
    public ReadOnlySpan<int> RowsOf(int partition) => _rows.AsSpan(_bounds[partition].._bounds[partition + 1]);

    public void Split()
    {
        Rows = _store.Rows;
        Span<long> hashes = memory.Reserve(ref _hashes, Count);
        hashes.Clear();
        foreach (int column in keyColumns)
        {
            Mix(Rows.Columns[column], hashes);
        }

        // The tables of a partition use the low bits of their hashes.
        Span<int> next = stackalloc int[PartitionCount];
        next.Clear();
        foreach (ref long hash in hashes)
        {
            hash >>>= 64 - PartitionBits;
            next[(int)hash]++;
        }

        for (int partition = 0; partition < PartitionCount; partition++)
        {
            _bounds[partition + 1] = _bounds[partition] + next[partition];
            next[partition] = _bounds[partition];
        }

        Span<int> rows = memory.Reserve(ref _rows, Count);
        for (int row = 0; row < hashes.Length; row++)
        {
            rows[next[(int)hashes[row]]++] = row;
        }
    }

    // Values that a KeyTable takes for equal, such as 0 and -0, get equal hashes.
    private void Mix(in ColumnVector column, Span<long> hashes)
    {
        Span<long> byCode = column.MayHave(FieldType.Text) ? memory.Reserve(ref _byCode, column.Strings!.Count) : [];
        for (int code = 0; code < byCode.Length; code++)
        {
            byCode[code] = StringSet.HashOf(column.Strings!, code);
        }

        ReadOnlySpan<long> bits = column.Bits;
        for (int row = 0; row < hashes.Length; row++)
        {
            FieldType type = column.TypeAt(row);
            hashes[row] = HashChains.Mix(hashes[row], type == FieldType.Text ? byCode[(int)bits[row]] : ValueOrder.KeyOf(bits[row], type));
        }
    }
}
