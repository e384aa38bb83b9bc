using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text.Json;

namespace Tsdb.Differential.Tests.Releases.Host;

/// <summary>Prints results with all that a program can observe, except for hints and the wording of warnings.</summary>
internal static class ResultPrinter
{
    public static Outcome OutcomeOf(object? result) => result switch
    {
        Outcome outcome => outcome,
        TsdbResult samples => new(Print(samples.Series)) { HasWarning = samples.Warnings.Count > 0 },
        TsdbTableResult tables => new(Print(tables.Tables)) { HasWarning = tables.Warnings.Count > 0 },
        TsdbStringCollection strings => new(Print(strings)) { HasWarning = strings.Warnings.Count > 0 },
        _ => new(Print(result)),
    };

    private static string Print(object? value) => value switch
    {
        null => "null",
        string or char => JsonSerializer.Serialize(value.ToString()),
        DateTimeOffset or DateTime or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        TsdbSeries series => $"{series.Labels} {Print(series.Points.Select(point => $"{Print(point.Value)} at {point.Timestamp.ToUnixTimeMilliseconds()}"))}",
        TsdbTable table => $"{table.Statement} {table.Name}{table.Tags} {Print(table.Columns)} {string.Join(' ', table.Rows.Select(PrintRow))}",
        IEnumerable items => $"[{string.Join(", ", items.Cast<object?>().Select(Print))}]",
        _ when value is not Enum && value.GetType().Assembly == typeof(ResultPrinter).Assembly => PrintRecord(value),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    private static string PrintRow(IReadOnlyList<object?> row) => $"({string.Join(", ", row.Select(cell => $"{cell?.GetType().Name} {Print(cell)}"))})";

    private static string PrintRecord(object record)
    {
        IEnumerable<string> members =
            from property in record.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
            where property.GetIndexParameters() is [] && property.Name != Session.ThrowingProperty
            orderby property.Name
            select $"{property.Name}={Print(property.GetValue(record))}; ";
        return $"{{ {string.Concat(members)}}}";
    }
}
