using System.Globalization;
using NodaTime;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.Model.Schema;
using Tsdb.Sql.Types;

namespace Tsdb.AspNetCore.Endpoints.Influx3.Tables;

/// <summary>Writes lines of JSON that lose nothing: the columns with their types, an array per row, and the warnings or the error. Not thread-safe.</summary>
internal sealed class TypedTableWriter : ITableWriter
{
    private readonly JsonOutput _output;
    private readonly TableCells[] _columns;
    private readonly TableMessages _messages;

    /// <param name="response">The response.</param>
    /// <param name="layout">The table.</param>
    /// <param name="messages">Read again at the end.</param>
    public TypedTableWriter(HttpResponse response, ResultLayout layout, TableMessages messages)
    {
        _output = new JsonOutput(response);
        _columns = TableCells.Of(layout.Columns);
        _messages = messages;
        _output.Raw("{\"columns\":"u8);
        _output.Items(layout.Columns, WriteColumn);
        _output.Raw(","u8);
        EndWithMessages(); // those so far, for a client that reads only the first rows
    }

    /// <inheritdoc/>
    public async ValueTask WriteAsync(TableRows rows, CancellationToken cancellationToken)
    {
        TableCells.Load(_columns, rows);
        for (int row = 0; row < rows.Count; row++)
        {
            for (int i = 0; i < _columns.Length; i++)
            {
                _output.Raw(i == 0 ? "["u8 : ","u8);
                WriteCell(_columns[i], row);
            }

            _output.Raw("]\n"u8);
            await _output.FlushIfLargeAsync(cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ValueTask EndAsync(CancellationToken cancellationToken)
    {
        _output.Raw("{"u8);
        EndWithMessages();
        return _output.EndAsync(cancellationToken);
    }

    /// <summary>Ends an incomplete result.</summary>
    public ValueTask FailAsync(Failure failure, CancellationToken cancellationToken)
    {
        _output.Raw("{\"error\":"u8);
        _output.Text(failure.Message);
        _output.Raw(",\"status\":"u8);
        _output.Integer(failure.Status);
        _output.Raw(",\"errorType\":"u8);
        _output.Text(failure.ErrorType);
        _output.Raw("}\n"u8);
        return _output.EndAsync(cancellationToken);
    }

    private static void WriteColumn(JsonOutput output, ResultColumn column)
    {
        output.Raw("{\"name\":"u8);
        output.Text(column.Name);
        output.Raw(",\"type\":"u8);
        output.Text(ResultTypeNames.Of(column.Type, column.IsStruct));
        if (column.IsStruct)
        {
            output.Raw(",\"fields\":"u8);
            output.Items(column.Members, WriteColumn);
        }

        if (column.PlainName is { } plain)
        {
            output.Raw(",\"plain\":"u8);
            output.Text(plain);
        }

        if (column.Scale is { } scale)
        {
            output.Raw(",\"scale\":"u8);
            output.Integer(scale);
        }

        if (column.Type is { NamedZone: not null, ZoneName: { } zone })
        {
            output.Raw(",\"zone\":"u8);
            output.Text(zone);
        }

        output.Raw(column.Role switch { ColumnRole.Time => ",\"role\":\"time\"}"u8, ColumnRole.Tag => ",\"role\":\"tag\"}"u8, _ => "}"u8 });
    }

    private void EndWithMessages()
    {
        _output.Raw("\"warnings\":"u8);
        _output.Texts(_messages.Warnings);
        if (_messages.Hints.Count > 0)
        {
            _output.Raw(",\"hints\":"u8);
            _output.Texts(_messages.Hints);
        }

        _output.Raw("}\n"u8);
    }

    private void WriteCell(TableCells cells, int row)
    {
        if (cells.Members.Length > 0)
        {
            foreach (TableCells member in cells.Members)
            {
                _output.Raw(member == cells.Members[0] ? "{"u8 : ","u8);
                _output.Text(member.Column.Name);
                _output.Raw(":"u8);
                WriteCell(member, row);
            }

            _output.Raw("}"u8);
        }
        else if (cells.TryGetText(row, out ReadOnlySpan<byte> text))
        {
            _output.Text(text);
        }
        else
        {
            WriteScalar(cells, row);
        }
    }

    private void WriteScalar(TableCells cells, int row)
    {
        FieldValue value = cells.ScalarAt(row);
        if (value.IsNull)
        {
            _output.Raw("null"u8);
        }
        else if (cells.Column.Type.Kind == SqlKind.Date)
        {
            _output.Text(((Int128)value.AsInt64() * NodaConstants.NanosecondsPerDay).ToString(CultureInfo.InvariantCulture));
        }
        else if (cells.IsTemporal) // quoted, because JavaScript would round it
        {
            _output.Raw("\""u8);
            _output.Integer(value.AsInt64());
            if (cells.Column.Type.NamedZone is { } zone) // clients may have no data on time zones
            {
                _output.Raw(" "u8);
                _output.Integer(zone.GetUtcOffset(NodaConstants.UnixEpoch.PlusNanoseconds(value.AsInt64())).Seconds);
            }

            _output.Raw("\""u8);
        }
        else if (value.Type == FieldType.Float64 && !double.IsFinite(value.AsDouble()))
        {
            _output.Text(value.AsDouble().ToString(CultureInfo.InvariantCulture));
        }
        else
        {
            _output.Raw(cells.FormatScalar(row));
        }
    }
}
