using System.Globalization;
using Spectre.Console;
using Tsdb.Model.Operations;
using Tsdb.Model.Records;
using Tsdb.Model.Time;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Querying;

/// <summary>Formats an SQL result as a table.</summary>
internal static class SqlTableText
{
    /// <summary>Reads a whole response, so that a query that fails shows no rows. The hints are among the warnings.</summary>
    public static async Task<(Table Table, IEnumerable<string> Warnings)> ReadAsync(Stream response, CancellationToken cancellationToken)
    {
        var reader = new SqlResponseReader(response);
        Table table = new Table().RoundedBorder();
        List<string> warnings = [];
        while (await reader.ReadAsync(cancellationToken) is { } part)
        {
            warnings.AddRange(part.Warnings.Concat(part.Hints));
            if (table.Columns.Count == 0)
            {
                table.AddColumns([.. part.Tables.Single().Columns.Select(column => new TableColumn(new Text(column)))]);
            }

            foreach (object?[] row in part.Tables.SelectMany(rows => rows.Rows))
            {
                table.AddTextRow(Style.Plain, row.Select(TextOf));
            }
        }

        return (table, warnings.Distinct());
    }

    private static string TextOf(object? cell) => cell switch
    {
        bool flag => flag ? "true" : "false",
        TimeCell { Value: DateTimeOffset time } exact => TimeText(time, exact.Nanoseconds),
        TimeCell duration => string.Create(CultureInfo.InvariantCulture, $"{duration.Nanoseconds / 1_000_000_000m}s"),
        Dictionary<string, object?> members => ResultText.Members(members, TextOf),
        _ => ResultText.Cell(cell) ?? "",
    };

    private static string TimeText(DateTimeOffset time, long timeNs)
    {
        string utc = Timestamps.ToText(timeNs);
        string fraction = utc["yyyy-MM-ddTHH:mm:ss".Length..^1];
        return time.Offset == TimeSpan.Zero ? utc : string.Create(CultureInfo.InvariantCulture, $"{time:s}{fraction}{time:zzz}");
    }
}
