using System.Buffers.Text;
using System.Runtime.CompilerServices;
using Tsdb.Embedded.JsonWriting;
using Tsdb.InfluxQL;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;

namespace Tsdb.AspNetCore.Endpoints.Influx.Encoders;

/// <summary>Encodes results as JSON, one document per line unless it is indented.</summary>
internal sealed class JsonEncoder(JsonText output, bool isIndented) : ResultEncoder(output)
{
    private const int IndentBytes = 4;
    private const int MaxCellBytes = 128; // 2 marks with their indentation, and a time or a number

    private int _depth;
    private bool _isFirst = true; // nothing is in the innermost object or array yet

    /// <inheritdoc/>
    public override void WriteError(string message)
    {
        Open('{');
        Member("error", message);
        Close('}');
        Output.Raw("\n"u8);
    }

    /// <inheritdoc/>
    public override void BeginDocument(int statementCount)
    {
        Open('{');
        OpenMember("results", '[');
    }

    /// <inheritdoc/>
    public override void BeginStatement(StatementPart statement)
    {
        OpenItem('{');
        Name("statement_id");
        Output.Integer(statement.Id);
        if (statement.SeriesCount > 0)
        {
            OpenMember("series", '[');
        }
    }

    /// <inheritdoc/>
    public override void BeginSeries(SeriesPart part)
    {
        InfluxSeries series = part.Series;
        OpenItem('{');
        if (!string.IsNullOrEmpty(series.Name))
        {
            Member("name", series.Name);
        }

        if (series.Tags.Count > 0)
        {
            OpenMember("tags", '{');
            foreach (Label tag in series.Tags)
            {
                Member(tag.Name, tag.Value);
            }

            Close('}');
        }

        OpenMember("columns", '[');
        foreach (string column in series.Columns)
        {
            Separate();
            Output.Text(column);
        }

        Close(']');
        OpenMember("values", '[');
    }

    /// <inheritdoc/>
    public override void WriteRows(InfluxSeries series, int start, int end, ResultTimes times)
    {
        int columnCount = series.Columns.Count;
        ReadOnlySpan<long> timesNs = series.TimesNs;
        for (int row = start; row < end; row++)
        {
            Span<byte> text = Output.GetSpan(MaxCellBytes);
            int at = Open('[', text, Separate(text, 0));
            int column = 0;
            if (series.HasTime)
            {
                at = Separate(text, at);
                at += FormatTime(timesNs[row], times, text[at..]);
                column++;
            }

            // The buffer is requested again only when it runs low, because that costs as much as a short number.
            for (; column < columnCount; column++)
            {
                at = Separate(Reserve(ref text, ref at), at);
                ref readonly ColumnVector cells = ref series.ColumnOf(column);
                if (cells.TypeAt(row) == FieldType.Text)
                {
                    Output.Advance(at);
                    Output.Text(cells.TextAt(row));
                    text = [];
                    at = 0;
                }
                else if (ScalarText.Format(cells[row], text[at..]) is > 0 and int length)
                {
                    at += length;
                }
                else
                {
                    "null"u8.CopyTo(text[at..]);
                    at += "null"u8.Length;
                }
            }

            Output.Advance(Close(']', Reserve(ref text, ref at), at));
        }
    }

    /// <inheritdoc/>
    public override void EndSeries(SeriesPart part)
    {
        Close(']');
        WritePartial(part.IsPartial);
        Close('}');
    }

    /// <inheritdoc/>
    public override void EndStatement(StatementPart statement)
    {
        if (statement.SeriesCount > 0)
        {
            Close(']');
        }

        if (statement.Messages.Count > 0)
        {
            OpenMember("messages", '[');
            foreach ((string level, string text) in statement.Messages)
            {
                OpenItem('{');
                Member("level", level);
                Member("text", text);
                Close('}');
            }

            Close(']');
        }

        WritePartial(statement.IsPartial);
        if (statement.Error is { } error)
        {
            Member("error", error);
        }

        Close('}');
    }

    /// <inheritdoc/>
    public override void EndDocument()
    {
        Close(']');
        Close('}');
        Output.Raw("\n"u8);
    }

    private static int FormatTime(long timeNs, ResultTimes times, Span<byte> text)
    {
        if (times.AreIntegers)
        {
            Utf8Formatter.TryFormat(times.ToInteger(timeNs), text, out int digits);
            return digits;
        }

        int length = times.FormatRfc3339(timeNs, text[1..]);
        text[0] = text[length + 1] = (byte)'"';
        return length + 2;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Reserve(ref Span<byte> text, ref int at)
    {
        if (text.Length - at < MaxCellBytes)
        {
            Output.Advance(at);
            text = Output.GetSpan(MaxCellBytes);
            at = 0;
        }

        return text;
    }

    private void WritePartial(bool isPartial)
    {
        if (isPartial)
        {
            Name("partial");
            Output.Raw("true"u8);
        }
    }

    private void Member(string name, string value)
    {
        Name(name);
        Output.Text(value);
    }

    private void Name(string name)
    {
        Separate();
        Output.Text(name);
        Output.Raw(isIndented ? ": "u8 : ":"u8);
    }

    private void OpenMember(string name, char mark)
    {
        Name(name);
        Open(mark);
    }

    private void OpenItem(char mark)
    {
        Separate();
        Open(mark);
    }

    private void Open(char mark) => Output.Advance(Open(mark, Output.GetSpan(MaxCellBytes), 0));

    private void Separate() => Output.Advance(Separate(Output.GetSpan(MaxCellBytes), 0));

    private void Close(char mark) => Output.Advance(Close(mark, Output.GetSpan(MaxCellBytes), 0));

    // The following methods write at an offset, and return the offset after what they wrote.
    private int Open(char mark, Span<byte> text, int at)
    {
        _depth++;
        _isFirst = true;
        text[at] = (byte)mark;
        return at + 1;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int Separate(Span<byte> text, int at)
    {
        text[at] = (byte)',';
        at += _isFirst ? 0 : 1;
        _isFirst = false;
        return isIndented ? BreakLine(text, at) : at;
    }

    private int Close(char mark, Span<byte> text, int at)
    {
        _depth--;
        _isFirst = false;
        at = isIndented ? BreakLine(text, at) : at;
        text[at] = (byte)mark;
        return at + 1;
    }

    private int BreakLine(Span<byte> text, int at)
    {
        text[at] = (byte)'\n';
        text.Slice(at + 1, _depth * IndentBytes).Fill((byte)' ');
        return at + 1 + (_depth * IndentBytes);
    }
}
