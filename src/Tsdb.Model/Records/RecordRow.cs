using System.Runtime.InteropServices;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Reads a row: a line of line protocol whose numbers and time are binary. Rows never leave the process.</summary>
/// <remarks>
/// A row is a <see cref="Header"/>, the series key, a space, and for each field a <see cref="Cell"/>, its key with the equals sign, and the text of a string.
/// Names and strings are escaped as in a line.
/// </remarks>
internal ref struct RecordRow
{
    public const int HeaderBytes = 24;
    public const int CellBytes = 16;

    /// <summary>The most by which a line is longer than its row, as a factor.</summary>
    public const int MaxLineGrowth = 2;

    private readonly Header _header;
    private Cell _cell;
    private int _keyAt;
    private int _next;

    /// <param name="rows">One or more rows, of which the first is read.</param>
    public RecordRow(ReadOnlySpan<byte> rows)
    {
        _header = MemoryMarshal.Read<Header>(rows);
        Bytes = rows[.._header.Length];
        _next = HeaderBytes + _header.SeriesKeyLength + 1;
    }

    public ReadOnlySpan<byte> Bytes { get; }

    public readonly ReadOnlySpan<byte> SeriesKey => Bytes.Slice(HeaderBytes, _header.SeriesKeyLength);

    public readonly long TimestampNs => _header.TimestampNs;

    /// <inheritdoc cref="RecordLine.Duplicates"/>
    public readonly TsdbDuplicates? Rule => _header.Rule;

    /// <summary>The current field's key, with its equals sign.</summary>
    public readonly ReadOnlySpan<byte> Key => Bytes.Slice(_keyAt, _cell.KeyLength);

    public readonly FieldType Type => _cell.Type;

    /// <inheritdoc cref="Cell.Bits"/>
    public readonly ulong Bits => _cell.Bits;

    /// <summary>The offset of the current string in <see cref="Bytes"/>.</summary>
    public readonly int TextAt => _keyAt + _cell.KeyLength;

    /// <summary>The current string; empty for a field of another type.</summary>
    public readonly ReadOnlySpan<byte> Text => Bytes[TextAt.._next];

    public bool TryReadField()
    {
        if (_next == Bytes.Length)
        {
            return false;
        }

        _cell = MemoryMarshal.Read<Cell>(Bytes[_next..]);
        _keyAt = _next + CellBytes;
        _next = TextAt + (_cell.Type == FieldType.Text ? (int)_cell.Bits : 0);
        return true;
    }

    internal readonly record struct Header(int Length, int SeriesKeyLength, long TimestampNs, TsdbDuplicates? Rule);

    /// <param name="Bits">The bits of a number, 0 or 1 for a Boolean, or the length of a string.</param>
    /// <param name="KeyLength">The length of the key, with its equals sign.</param>
    /// <param name="TypeCode">The <see cref="FieldType"/>, widened so that the struct has no padding: equal rows have equal bytes.</param>
    internal readonly record struct Cell(ulong Bits, int KeyLength, int TypeCode)
    {
        public FieldType Type => (FieldType)TypeCode;
    }
}
