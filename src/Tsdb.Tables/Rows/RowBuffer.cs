using Tsdb.Model.Reading;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Fields;
using Tsdb.Tables.Kernels;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Rows;

/// <summary>Holds the rows of some consecutive pieces that exist and pass a condition. Reusable; used by one thread at a time.</summary>
internal sealed class RowBuffer : IDisposable
{
    private const int StoredValueBytes = 2 * (sizeof(long) + sizeof(bool)); // storage decodes a value, and may merge it

    private readonly RowLayout _layout;
    private readonly RowFields _fields;
    private readonly StatementContext _context;
    private readonly BatchMemory _memory;
    private readonly PieceColumns _piece;
    private readonly ColumnBuffer[] _columns;
    private readonly ColumnBuffer _picked;
    private Func<TableBatch, ColumnVector>? _condition;
    private int[] _rows = [];
    private bool[] _exists = [];
    private int _chargedRows;

    public RowBuffer(IRowReader reader, RowFields fields, RowLayout layout, StatementContext context)
    {
        (_layout, _fields, _context, _memory) = (layout, fields, context, new BatchMemory(context.Budget));
        _piece = new PieceColumns(reader, fields, _memory, context);
        _columns = Array.ConvertAll(layout.Returned, _ => new ColumnBuffer(_memory));
        _picked = new ColumnBuffer(_memory);
    }

    public int Count { get; private set; }

    /// <summary>The number of stored rows that were examined.</summary>
    public int ScannedCount { get; private set; }

    /// <summary>Replaces the contents.</summary>
    public void Load(int firstPiece, int pieceCount)
    {
        (Count, ScannedCount) = (0, 0);
        Array.ForEach(_columns, column => column.Clear());
        for (int piece = firstPiece; piece < firstPiece + pieceCount; piece++)
        {
            _context.Budget.ThrowIfStopped();
            _piece.MoveTo(piece);
            ScannedCount += _piece.Count;
            if (_piece.Count > _chargedRows)
            {
                _memory.Take((long)(_piece.Count - _chargedRows) * StoredValueBytes * (_layout.Returned.Length + _layout.Tested.Length));
                _chargedRows = _piece.Count;
            }

            if (_piece.Count > 0)
            {
                Append(Select());
            }
        }
    }

    public TableBatch Slice(int start, int count) => new(count, Array.ConvertAll(_columns, column => column.Values.Slice(start, count)));

    public void Dispose() => _memory.Dispose();

    // Returns the number of rows to keep. Unless these are all, they are listed.
    private int Select()
    {
        int count = _piece.Count;
        if (_layout.CreateCondition is { } create)
        {
            ColumnVector passes = (_condition ??= create(_memory))(new TableBatch(count, Array.ConvertAll(_layout.Tested, _piece.Read)));
            count = Vectorized.ListTrue(passes.Bits, _memory.Reserve(ref _rows, count));
        }

        return count == 0 || Array.Exists(_fields.MakingRows, _piece.IsDense) ? count : KeepExisting(count);
    }

    private int KeepExisting(int count)
    {
        Span<bool> exists = _memory.Reserve(ref _exists, _piece.Count);
        exists.Clear();
        foreach (StoredField field in _fields.MakingRows)
        {
            ColumnVector values = _piece.Read(new RowInput.Field(field.Column));
            for (int row = 0; row < exists.Length; row++)
            {
                exists[row] |= !values.IsNull(row);
            }

            if (!exists.Contains(false))
            {
                return count;
            }
        }

        Span<int> rows = _memory.Reserve(ref _rows, _piece.Count);
        int kept = 0;
        for (int i = 0; i < count; i++)
        {
            rows[kept] = count == _piece.Count ? i : rows[i];
            kept += exists[rows[kept]] ? 1 : 0;
        }

        return kept;
    }

    private void Append(int count)
    {
        if (count == 0)
        {
            return;
        }

        for (int i = 0; i < _columns.Length; i++)
        {
            ColumnVector all = _piece.Read(_layout.Returned[i]);
            _columns[i].Append(count == _piece.Count ? all : _picked.Gather(all, _rows.AsSpan(0, count)));
        }

        Count += count;
    }
}
