using System.Buffers;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Embedded.Charts.Statements;

/// <summary>Writes the rows of a result as a JSON array of tables. Times are exact text, and durations are seconds.</summary>
internal sealed class TableWriter
{
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private readonly JsonText _output;
    private readonly IMemoryAccount _memory;
    private bool _hasTable;
    private long _chargedBytes;

    public TableWriter(IMemoryAccount memory) => (_output, _memory) = (new JsonText(_buffer), memory);

    public long CellCount { get; private set; }

    public void Add(ResultPiece piece)
    {
        if (!piece.Continues)
        {
            Begin(piece);
        }

        for (int row = 0; row < piece.Count; row++)
        {
            _output.Raw(row > 0 || piece.Continues ? ",["u8 : "["u8);
            foreach ((int i, ResultColumn column) in piece.Shape.Columns.Index())
            {
                _output.Raw(i > 0 ? ","u8 : ""u8);
                Write(column, piece.Cells, row);
                if (_buffer.Capacity > _chargedBytes)
                {
                    _memory.Take(_buffer.Capacity - _chargedBytes);
                    _chargedBytes = _buffer.Capacity;
                }
            }

            _output.Raw("]"u8);
        }

        CellCount += (long)piece.Count * piece.Shape.Columns.Length;
    }

    public ReadOnlyMemory<byte> Finish()
    {
        _output.Raw(_hasTable ? "]}]"u8 : "[]"u8);
        _output.Commit();
        return _buffer.WrittenMemory;
    }

    private void Begin(ResultPiece piece)
    {
        _output.Raw(_hasTable ? "]},{\"statement\":"u8 : "[{\"statement\":"u8);
        _hasTable = true;
        _output.Integer(piece.Shape.Statement);
        _output.Raw(",\"name\":"u8);
        _output.Text(piece.Name);
        _output.Raw(",\"tags\":"u8);
        ChartValues.WriteLabels(_output, piece.Tags);
        WriteTexts(",\"columns\":["u8, piece.Shape.Columns.Select(column => column.Name));
        if (piece.Shape.IsSql)
        {
            WriteTexts(",\"types\":["u8, piece.Shape.Columns.Select(column => ResultTypeNames.Of(column.Type!, column.IsSelector)));
        }

        _output.Raw(",\"rows\":["u8);
    }

    private void WriteTexts(ReadOnlySpan<byte> member, IEnumerable<string> texts)
    {
        _output.Raw(member);
        foreach ((int i, string text) in texts.Index())
        {
            _output.Raw(i > 0 ? ","u8 : ""u8);
            _output.Text(text);
        }

        _output.Raw("]"u8);
    }

    private void Write(ResultColumn column, ColumnVector[] cells, int row)
    {
        ref ColumnVector cell = ref cells[column.Index];
        switch (cell.TypeAt(row))
        {
            case FieldType.None when !column.IsSelector:
                _output.Raw("null"u8);
                break;
            case var _ when column.IsSelector || column.Type?.Kind is SqlKind.Timestamp or SqlKind.Date:
                _output.Text(column.TextAt(cells, row));
                break;
            case FieldType.Text:
                _output.Text(cell.TextAt(row));
                break;
            case FieldType.Float64:
                ChartValues.WriteNumber(_output, cell.NumberAt(row));
                break;
            case FieldType.Signed64 when column.Type?.Kind == SqlKind.Duration:
                ChartValues.WriteNumber(_output, cell.Bits[row] / 1e9);
                break;
            case FieldType.Signed64:
                _output.Integer(cell.Bits[row]);
                break;
            default:
                _output.Raw(System.Text.Encoding.UTF8.GetBytes(cell[row].ToString()));
                break;
        }
    }
}
