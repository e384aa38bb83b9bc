using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Fields;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Rows;

/// <summary>Turns the stored columns of one piece at a time into those of a batch, each when it is first needed. Not thread-safe.</summary>
internal sealed class PieceColumns
{
    private readonly IRowReader _reader;
    private readonly RowFields _fields;
    private readonly BatchMemory _memory;
    private readonly NumberConverter _numbers;
    private readonly Dictionary<RowInput, Decoded> _decoded = [];
    private (StoredField Field, RowColumn? Copies) _converting;
    private int _piece = -1;

    public PieceColumns(IRowReader reader, RowFields fields, BatchMemory memory, StatementContext context)
    {
        (_reader, _fields, _memory) = (reader, fields, memory);
        _numbers = new NumberConverter((row, _) => FindExact(row), Identify, context);
    }

    /// <summary>The number of stored rows in the piece.</summary>
    public int Count { get; private set; }

    public void MoveTo(int piece) => (_piece, Count) = (piece, _reader.MoveTo(piece));

    /// <summary>Returns true if statistics show that a field is null in no row.</summary>
    public bool IsDense(StoredField field) =>
        field is { Request: { Type: FieldType.Float64 or FieldType.Text, IsWideOnly: false }, IntegerPeriods: null }
        && _reader.IsDense(_fields.IndexOf(field.RowField));

    /// <summary>Returns a column, valid until the next piece.</summary>
    public ColumnVector Read(RowInput input)
    {
        if (!_decoded.TryGetValue(input, out Decoded? decoded))
        {
            _decoded[input] = decoded = new Decoded(new ColumnBuffer(_memory));
        }

        if (decoded.Piece != _piece)
        {
            Decode(input, decoded.Values);
            decoded.Piece = _piece;
        }

        return decoded.Values.Values;
    }

    private static void ConvertStrings(RowColumn stored, ColumnBuffer values)
    {
        values.Clear();
        OpaqueEntries entries = stored.Entries;
        if (entries.EntryCount > 0 && values.Strings.TryLoad(entries))
        {
            entries.Numbers.CopyTo(values.Extend(stored.Count, FieldType.Text));
            values.KeepPresent(stored.IsPresent);
            return;
        }

        // The field has wide integers too, or no value at all.
        values.Reset(stored.Count, FieldType.None).Clear();
        for (int row = 0; row < stored.Count; row++)
        {
            if (stored.IsPresent[row] && ShadowedIntegers.Visible(entries.EntryAt((int)entries.Numbers[row])) is [OpaqueValue.TextTag, ..] text)
            {
                values.Set(row, OpaqueValue.Decode(text));
            }
        }
    }

    private void Decode(RowInput input, ColumnBuffer values)
    {
        switch (input)
        {
            case RowInput.Time:
                _reader.ReadTimes().CopyTo(values.Reset(Count, FieldType.Signed64));
                break;
            case RowInput.Tag tag:
                ConvertStrings(_reader.ReadTag(tag.Label), values);
                break;
            case RowInput.TagSet tagSet:
                ConvertStrings(_reader.ReadTagSets(tagSet.Labels), values);
                break;
            case RowInput.Field column when _fields[column.Index] is { IsTyped: true } text:
                ConvertStrings(_reader.ReadField(_fields.IndexOf(text.RowField)), values);
                break;
            case RowInput.Field column when _fields[column.Index] is { } number:
                ConvertNumbers(number, values);
                break;
            default:
                values.Repeat(default, Count);
                break;
        }
    }

    private void ConvertNumbers(StoredField field, ColumnBuffer values)
    {
        RowColumn stored = _reader.ReadField(_fields.IndexOf(field.RowField));
        stored.Bits.CopyTo(values.Reset(Count, field.Request.Type));
        _converting = (field, Copies: null);
        ReadOnlySpan<long> timesNs = field is { BooleanPeriods: null, IntegerPeriods: null } ? [] : _reader.ReadTimes();
        _numbers.Convert(field, values, timesNs, areSmallIntegers: false, isPlain: false, stored.IsPresent);
        values.KeepPresent(stored.IsPresent);
    }

    private FieldValue FindExact(int row)
    {
        int index = _fields.IndexOf(_converting.Field.ExactCopies);
        if (index < 0)
        {
            return default;
        }

        RowColumn copies = _converting.Copies ??= _reader.ReadField(index);
        return copies.IsPresent[row] ? ShadowedIntegers.DecodeCopy(copies.Entries.EntryAt((int)copies.Bits[row])) : default;
    }

    private (LabelSet Tags, long TimeNs) Identify(int row)
    {
        RowColumn tagSets = _reader.ReadTagSets(names: null);
        var tags = LabelSet.FromTrusted(tagSets.Entries.EntryAt((int)tagSets.Entries.Numbers[row])[1..]);
        return (tags, _reader.ReadTimes()[row]);
    }

    private sealed class Decoded(ColumnBuffer values)
    {
        public ColumnBuffer Values => values;

        public int Piece { get; set; } = -1;
    }
}
