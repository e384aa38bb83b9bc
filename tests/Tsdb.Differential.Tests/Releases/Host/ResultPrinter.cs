using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text.Json;

namespace Tsdb.Differential.Tests.Releases.Host;

/// <summary>Prints results with all that a program can observe, except for hints.</summary>
internal static class ResultPrinter
{
    public static Outcome OutcomeOf(object? result) => result switch
    {
        TsdbResult samples => OutcomeOf(samples.Series, samples.Warnings),
        TsdbTableResult tables => OutcomeOf(tables.Tables, tables.Warnings),
        TsdbStringCollection strings => OutcomeOf(strings, strings.Warnings),
        _ => new(Print(result)),
    };

    private static Outcome OutcomeOf(object result, IReadOnlyList<string> warnings) =>
        new(Print(result)) { HasWarning = warnings.Count > 0, Messages = [.. warnings] };

    private static string Print(object? value) => value switch
    {
        null => "null",
        double number => number.ToString("G12", CultureInfo.InvariantCulture), // the last digits of a sum depend on the order of the series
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
