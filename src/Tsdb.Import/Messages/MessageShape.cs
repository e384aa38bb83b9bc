using System.Buffers;
using System.Text;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Messages;

/// <summary>Converts the rows that have one list of member names. A publisher cannot be refused, so an invalid cell does not reject its row.</summary>
internal sealed class MessageShape
{
    private readonly TableMapping _mapping;
    private readonly RowShape _cells;
    private readonly FieldWriter _values;
    private readonly byte[] _measurement;
    private readonly int[] _undecided;
    private readonly ArrayBufferWriter<byte> _value = new();
    private Func<CsvTimeReader>? _timeReaders;

    /// <summary>Maps the columns of a row like those of a device's post.</summary>
    /// <exception cref="Ingest.RemoteWrite.MalformedMessageException">There are too many columns, or two have one name.</exception>
    public MessageShape(TableRow row, TableRequest request)
    {
        string[] keys = Array.ConvertAll(row.Names, ColumnNames.Normalize);
        request = request with { Columns = Array.FindAll(request.Columns, column => ColumnNames.Find(column.Key, keys, row.Names) is not null) };
        _mapping = Map(row, request);
        if (row.Cells.Length == 1 && _mapping.Columns.TimeKeys is [var onlyKey])
        {
            _mapping = Map(row, request = request.With(TableRequest.ColumnsParameter, $"{onlyKey}:field"));
        }

        // One message is no evidence of how another device writes, so only stated and saved options apply.
        foreach ((string name, string value) in _mapping.SavedOptions.Where(option => !request.Stated.ContainsKey(option.Key)))
        {
            request = request.With(name, value);
        }

        Learned = _mapping.ToSaved();
        _mapping = _mapping with { Notation = new TableNotation(_mapping.Columns, request, prefersPoint: true) };
        _cells = _mapping.Columns.ShapeOf(row);
        _values = new FieldWriter(_mapping.Notation.Options.DecimalSeparator, prefersPoint: true);
        _measurement = Encoding.UTF8.GetBytes(LineSyntax.EscapeMeasurement(request.Measurement));
        _undecided = [.. _mapping.Columns.Samples.Index().Where(column => _mapping.Columns.IsUndecided(column.Item)).Select(column => column.Index)];
    }

    /// <summary>What the table is to remember.</summary>
    public SavedMapping Learned { get; }

    /// <summary>Returns false if the row has a value in a column that had none, and so has no role yet.</summary>
    public bool Fits(TableRow row) => _undecided.Length == 0 || Array.TrueForAll(_undecided, index => CellValues.IsMissing(row.Cells[index]));

    /// <summary>Writes the line of a row. Returns the row if it has its own time, in which case the caller ends the line.</summary>
    /// <param name="row">A row with these names.</param>
    /// <param name="tags">The tags of the topic.</param>
    /// <param name="limits">The limits of values.</param>
    /// <param name="output">Receives the line.</param>
    public long? Write(TableRow row, List<Label> tags, MessageLimits limits, MessageLines output)
    {
        ArrayBufferWriter<byte> line = output.Line;
        line.ResetWrittenCount();
        line.Write(_measurement);
        tags.ForEach(output.WriteTag);
        foreach ((int index, TableColumn column, _) in _cells.Tags)
        {
            string value = row.Cells[index].ToString();
            if (value.Length == 0 || IsOfTopic(row.Cells[index], column, tags, output))
            {
                continue;
            }

            if (LineSyntax.IsTagValue(value) && row.Cells[index].Text.Length <= limits.MaxTagBytes)
            {
                output.WriteTag(new Label(column.StoredName, value));
            }
            else
            {
                Skip(row.Cells[index], column, $"has over {limits.MaxTagBytes} bytes, a line break or a final backslash, which a tag cannot", output);
            }
        }

        int fieldsStart = line.WrittenCount;
        WriteFields(row, tags, limits, output);
        if (_cells.Fields.Length == 0 && _cells.Tags.Length > 0)
        {
            line.Write(" received=true"u8); // a doorbell sends only its model and ID, and a row needs a field
        }

        if (line.WrittenCount > fieldsStart)
        {
            if (ReadTime(row, limits, output) is { } timeNs)
            {
                return timeNs;
            }

            output.EndLine(output.NextTimeNs());
        }

        return null;
    }

    private static TableMapping Map(TableRow row, TableRequest request)
    {
        var columns = new ColumnMapping([row], request, isJson: true, declaredRoleOf: _ => null);
        return new TableMapping(request, [], columns, new TableNotation(columns, request, prefersPoint: true));
    }

    // A field would hide the tag of its name in queries.
    private static bool IsOfTopic(TableCell cell, TableColumn column, List<Label> tags, MessageLines output)
    {
        foreach (Label tag in tags)
        {
            if (tag.Name == column.StoredName)
            {
                if (tag.Value != cell.ToString())
                {
                    Skip(cell, column, $"differs from the topic's tag of that name; rename it with columns={column.Key}:field:NAME", output);
                }

                return true;
            }
        }

        return false;
    }

    // A program prints an exponent with a sign or after a fraction, so the string "260112E4" is an address or a code.
    private static bool IsHexadecimal(TableCell cell, TableColumn column) =>
        column.Role == ColumnRole.Field && cell.Kind == CellKind.Text && cell.Text.Trim("0123456789"u8) is [(byte)'e' or (byte)'E'];

    private static void Skip(TableCell cell, TableColumn column, string fault, MessageLines output) =>
        output.Faults.Add((MessageFault.SkippedMember, $"\"{LineResults.Excerpt(cell.Text)}\" in {column.Key} {fault}"));

    private void WriteFields(TableRow row, List<Label> tags, MessageLimits limits, MessageLines output)
    {
        int start = output.Line.WrittenCount;
        foreach ((int index, TableColumn column, byte[] prefix) in _cells.Fields)
        {
            TableCell cell = row.Cells[index];
            if (!FieldWriter.HasValue(cell, column.Role) || IsOfTopic(cell, column, tags, output))
            {
                continue;
            }

            _value.ResetWrittenCount();
            if (WriteValue(cell, column, limits) is { } fault)
            {
                Skip(cell, column, fault, output);
                continue;
            }

            output.Line.Write(output.Line.WrittenCount == start ? " "u8 : ","u8);
            output.Line.Write(prefix);
            output.Line.Write(_value.WrittenSpan);
        }
    }

    private string? WriteValue(TableCell cell, TableColumn column, MessageLimits limits)
    {
        if (_values.TryWritePlain(cell, column.Role, _value))
        {
            return null;
        }

        cell = column.TakesNumbers ? CellValues.WithoutSymbol(cell, column.Role, out _) : cell;
        return cell.Text.Length > limits.MaxStringBytes
            ? $"is longer than Write:MaxStringBytes, {limits.MaxStringBytes} bytes"
            : _values.Write(cell, IsHexadecimal(cell, column) ? ColumnRole.String : FieldWriter.RoleOf(cell, column), _value);
    }

    // The field is time_text for the member Time. Under the member's own name, the table would take later times for a field too.
    private void KeepAsField(ReadOnlySpan<byte> time, MessageLimits limits, MessageLines output)
    {
        string name = $"{_mapping.Columns.TimeKeys[0]}_text";
        bool isNameFree = Array.TrueForAll(_cells.Fields, field => field.Column.StoredName != name);
        if (isNameFree && !time.IsEmpty && time.Length <= limits.MaxStringBytes)
        {
            Encoding.UTF8.GetBytes($",{LineSyntax.EscapeName(name)}={LineSyntax.Quote(Encoding.UTF8.GetString(time))}", output.Line);
        }
    }

    private long? ReadTime(TableRow row, MessageLimits limits, MessageLines output)
    {
        string? fault = _mapping.Columns.Question is null ? null : "several members could be the time; add ?columns=NAME:time to the pattern";
        if (_mapping.Columns.TimeKeys.Count > 0)
        {
            _timeReaders ??= _mapping.Notation.TimeReaders();
            CsvTimeReader reader = _timeReaders(); // it keeps the unit of its first number, which may differ by device
            ReadOnlySpan<byte> text = _cells.TimeOf(row);
            bool isRead = reader.TryRead(text, out long timeNs);
            if (isRead && !TimestampUnit.IsNearEpoch(timeNs))
            {
                return timeNs;
            }

            if (reader.Repeated is var (firstNs, secondNs))
            {
                return output.ReceivedNs < firstNs + ((secondNs - firstNs) * 3 / 4) ? firstNs : secondNs; // a message is more often late than early
            }

            string cause = isRead ? "is in 1970, so the device's clock is not set"
                : reader.LacksZone ? "has no time zone; add ?timezone=ZONE to the pattern"
                : "is not a valid time; check the options precision, time_format and timezone of the pattern";
            fault = $"\"{LineResults.Excerpt(text)}\" in {_mapping.Columns.TimeKeys[0]} {cause}";
            KeepAsField(text, limits, output);
        }

        if (fault is not null)
        {
            output.Faults.Add((MessageFault.ReplacedTime, fault));
        }

        return null;
    }
}

/// <summary>The limits beyond which a value would reject its whole line.</summary>
internal sealed record MessageLimits(int MaxTagBytes, int MaxStringBytes);
