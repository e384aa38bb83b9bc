using System.Buffers.Binary;
using Tsdb.Embedded.JsonWriting;
using Tsdb.InfluxQL;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;

namespace Tsdb.AspNetCore.Endpoints.Influx.Encoders;

/// <summary>Encodes results as MessagePack, with the members of the JSON format. See https://github.com/msgpack/msgpack/blob/master/spec.md.</summary>
internal sealed class MessagePackEncoder(JsonText output) : ResultEncoder(output)
{
    private const byte FixMap = 0x80, FixArray = 0x90, FixString = 0xA0, Nil = 0xC0, False = 0xC2, True = 0xC3, Extension8 = 0xC7, Float64 = 0xCB;
    private const byte UInt64 = 0xCF, Int64 = 0xD3, String32 = 0xDB, Array32 = 0xDD, Map32 = 0xDF;
    private const int FixCountEnd = 16, FixStringEnd = 32, FixIntegerEnd = 128;
    private const byte TimeExtension = 5; // InfluxDB's, not the standard's: big-endian seconds (8 bytes) and nanoseconds (4 bytes)

    /// <inheritdoc/>
    public override void WriteError(string message)
    {
        Map(1);
        Member("error", message);
    }

    /// <inheritdoc/>
    public override void BeginDocument(int statementCount)
    {
        Map(1);
        Text("results");
        Array(statementCount);
    }

    /// <inheritdoc/>
    public override void BeginStatement(StatementPart statement)
    {
        if (statement.Error is { } error)
        {
            WriteError(error); // as in InfluxDB, without the statement's ID
            return;
        }

        int messageMembers = statement.Messages.Count > 0 ? 1 : 0;
        int partialMembers = statement.IsPartial ? 1 : 0;
        Map(2 + messageMembers + partialMembers);
        Text("statement_id");
        Integer(statement.Id);
        if (statement.Messages.Count > 0)
        {
            Text("messages");
            Array(statement.Messages.Count);
            foreach ((string level, string text) in statement.Messages)
            {
                Map(2);
                Member("level", level);
                Member("text", text);
            }
        }

        WritePartial(statement.IsPartial);
        Text("series");
        Array(statement.SeriesCount);
    }

    /// <inheritdoc/>
    public override void BeginSeries(SeriesPart part)
    {
        InfluxSeries series = part.Series;
        Map(2 + (string.IsNullOrEmpty(series.Name) ? 0 : 1) + (series.Tags.Count > 0 ? 1 : 0) + (part.IsPartial ? 1 : 0));
        if (!string.IsNullOrEmpty(series.Name))
        {
            Member("name", series.Name);
        }

        if (series.Tags.Count > 0)
        {
            Text("tags");
            Map(series.Tags.Count);
            foreach (Label tag in series.Tags)
            {
                Member(tag.Name, tag.Value);
            }
        }

        Text("columns");
        Array(series.Columns.Count);
        foreach (string column in series.Columns)
        {
            Text(column);
        }

        WritePartial(part.IsPartial);
        Text("values");
        Array(part.RowCount);
    }

    /// <inheritdoc/>
    public override void WriteRows(InfluxSeries series, int start, int end, ResultTimes times)
    {
        int columnCount = series.Columns.Count;
        for (int row = start; row < end; row++)
        {
            Array(columnCount);
            if (series.HasTime)
            {
                Time(series.TimesNs[row], times);
            }

            for (int column = series.HasTime ? 1 : 0; column < columnCount; column++)
            {
                Value(series.ColumnOf(column), row);
            }
        }
    }

    private void Time(long timeNs, ResultTimes times)
    {
        if (times.AreIntegers)
        {
            Integer(times.ToInteger(timeNs));
            return;
        }

        (long seconds, int restNs) = ResultTimes.Split(timeNs);
        Output.Raw([Extension8, sizeof(long) + sizeof(int)]);
        Tagged(TimeExtension, seconds);
        BinaryPrimitives.WriteInt32BigEndian(Output.GetSpan(sizeof(int)), restNs);
        Output.Advance(sizeof(int));
    }

    private void Value(in ColumnVector cells, int row)
    {
        long bits = cells.Bits[row];
        switch (cells.TypeAt(row))
        {
            case FieldType.Float64 when double.IsFinite(cells.Floats[row]):
                Tagged(Float64, bits);
                break;
            case FieldType.Signed64:
                Integer(bits);
                break;
            case FieldType.Unsigned64:
                Tagged(UInt64, bits);
                break;
            case FieldType.Text:
                Text(cells.TextAt(row));
                break;
            case FieldType.Bool:
                Output.Raw([bits != 0 ? True : False]);
                break;
            default:
                Output.Raw([Nil]);
                break;
        }
    }

    private void WritePartial(bool isPartial)
    {
        if (isPartial)
        {
            Text("partial");
            Output.Raw([True]);
        }
    }

    private void Member(string name, string value)
    {
        Text(name);
        Text(value);
    }

    private void Text(string text) => Text(System.Text.Encoding.UTF8.GetBytes(text));

    private void Text(ReadOnlySpan<byte> utf8)
    {
        Header(FixString, FixStringEnd, String32, utf8.Length);
        Output.Raw(utf8);
    }

    private void Integer(long value)
    {
        if (value is >= 0 and < FixIntegerEnd)
        {
            Output.Raw([(byte)value]);
        }
        else
        {
            Tagged(Int64, value);
        }
    }

    private void Map(int count) => Header(FixMap, FixCountEnd, Map32, count);

    private void Array(int count) => Header(FixArray, FixCountEnd, Array32, count);

    private void Header(byte shortTag, int shortEnd, byte longTag, int count)
    {
        Span<byte> bytes = Output.GetSpan(1 + sizeof(int));
        bytes[0] = count < shortEnd ? (byte)(shortTag | count) : longTag;
        BinaryPrimitives.WriteInt32BigEndian(bytes[1..], count);
        Output.Advance(count < shortEnd ? 1 : 1 + sizeof(int));
    }

    private void Tagged(byte tag, long bits)
    {
        Span<byte> bytes = Output.GetSpan(1 + sizeof(long));
        bytes[0] = tag;
        BinaryPrimitives.WriteInt64BigEndian(bytes[1..], bits);
        Output.Advance(1 + sizeof(long));
    }
}
