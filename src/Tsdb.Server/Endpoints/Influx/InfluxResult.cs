using System.Diagnostics;
using Tsdb.Server.Json;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary>The result of an InfluxQL statement. Immutable.</summary>
/// <param name="Tables">The rows, grouped by measurement where applicable.</param>
/// <param name="Error">The error of this statement alone; null on success.</param>
internal sealed record InfluxResult(IReadOnlyList<InfluxTable> Tables, string? Error = null)
{
    /// <summary>A result without rows.</summary>
    public static InfluxResult Empty { get; } = new([]);

    /// <summary>Writes the JSON members that follow <c>statement_id</c>.</summary>
    public void Write(JsonOutput output)
    {
        if (Error is not null)
        {
            output.Raw(",\"error\":"u8);
            output.Text(Error);
        }

        for (int i = 0; i < Tables.Count; i++)
        {
            output.Raw(i == 0 ? ",\"series\":["u8 : ","u8);
            Tables[i].Write(output);
        }

        output.Raw(Tables.Count == 0 ? ""u8 : "]"u8);
    }
}

/// <summary>A table in an InfluxQL result. Immutable.</summary>
/// <param name="Name">The name of the measurement or table; null for none.</param>
/// <param name="Columns">The columns' names.</param>
/// <param name="Rows">One cell per column: a string, an integer or a boolean.</param>
internal sealed record InfluxTable(string? Name, IReadOnlyList<string> Columns, IReadOnlyList<object[]> Rows)
{
    /// <summary>Writes it as a JSON object.</summary>
    public void Write(JsonOutput output)
    {
        output.Raw("{"u8);
        if (Name is not null)
        {
            output.Raw("\"name\":"u8);
            output.Text(Name);
            output.Raw(","u8);
        }

        output.Raw("\"columns\":"u8);
        WriteCells(output, [.. Columns]);
        output.Raw(",\"values\":["u8);
        for (int i = 0; i < Rows.Count; i++)
        {
            output.Raw(i == 0 ? ""u8 : ","u8);
            WriteCells(output, Rows[i]);
        }

        output.Raw("]}"u8);
    }

    private static void WriteCells(JsonOutput output, object[] cells)
    {
        for (int i = 0; i < cells.Length; i++)
        {
            output.Raw(i == 0 ? "["u8 : ","u8);
            switch (cells[i])
            {
                case string text:
                    output.Text(text);
                    break;
                case int number:
                    output.Integer(number);
                    break;
                case bool flag:
                    output.Raw(flag ? "true"u8 : "false"u8);
                    break;
                default:
                    throw new UnreachableException();
            }
        }

        output.Raw("]"u8);
    }
}
