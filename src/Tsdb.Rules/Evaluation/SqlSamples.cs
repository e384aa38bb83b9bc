using Tsdb.Model.Labels;
using Tsdb.Model.Text;
using Tsdb.Query.Errors;
using Tsdb.Rules.Files;
using Tsdb.Sql;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Rules.Evaluation;

/// <summary>Turns each row of an SQL result into a sample: its text columns and its keys are the labels, and one numeric column is the value.</summary>
internal static class SqlSamples
{
    public const string ValueColumn = "value";

    private const int BytesPerSample = 160; // besides its labels
    private const double NsPerSecond = 1e9;

    /// <summary>Reads the result of a request with <see cref="SqlRequest.FindsKeys"/>.</summary>
    /// <remarks>
    /// A row whose value is NULL records nothing. It still is an alert if it has labels: a press has a fault even if its load is unknown. Without labels, it is
    /// the one row that <c>SELECT max(v)</c> returns for no rows.
    /// </remarks>
    /// <exception cref="QueryExecutionException">The value is ambiguous or missing, or two rows have the same labels.</exception>
    public static SqlRows Read(SqlCursor cursor, bool areAlerts)
    {
        // A recorded series has only the labels that the query selects.
        Column[] columns = [.. cursor.Columns.Select((column, index) => new Column(index, column)).Where(one => areAlerts || one.Item.Key != KeyRole.Added)];
        Column? value = ValueColumnOf(Array.FindAll(columns, column => column.Item.Key != KeyRole.Added), areAlerts);
        Column[] labels = Array.FindAll(
            columns, column => column.IsText || (column.IsKey && !column.IsTime && (column != value || (areAlerts && column.Item.Name != ValueColumn))));
        Column? time = Array.Find(columns, column => column is { IsKey: true, IsTime: true });
        var builder = new LabelSetBuilder();
        List<SqlRow> rows = [];
        while (cursor.MoveNext())
        {
            ColumnVector[] cells = cursor.Current.Columns;
            for (int row = 0; row < cursor.Current.Count; row++)
            {
                LabelSet own = LabelsOf(cells, row, labels, builder);
                double? number = value is null ? 1 : NumberOf(cells[value.Index], row, value.Item.Type);
                if (number is not null || (areAlerts && !own.IsEmpty))
                {
                    LabelSet all = areAlerts ? LabelsOf(cells, row, columns, builder) : LabelSet.Empty;
                    cursor.Budget.Take(samples: 1, BytesPerSample + (2 * own.Canonical.Length) + all.Canonical.Length);
                    long at = time is null || cells[time.Index].IsNull(row) ? 0 : cells[time.Index].Bits[row];
                    rows.Add(new SqlRow(own, number ?? double.NaN, all) { Time = at });
                }
            }
        }

        string[] details = [.. labels.Where(column => column.Item.Key == KeyRole.None).Select(column => column.Item.Name)];
        rows = areAlerts ? LatestOfEachKey(rows, details, builder) : rows;
        rows.Sort((left, right) => left.Labels.CompareTo(right.Labels));
        return rows.Zip(rows.Skip(1)).FirstOrDefault(pair => pair.First.Labels == pair.Second.Labels).First?.Labels is { } repeated
            ? throw new QueryExecutionException(
                $"several rows have the labels {repeated}: select a text column or a key of GROUP BY that tells them apart, or reduce them to one")
            : new SqlRows(rows, details, [.. labels.Where(one => !one.IsText || one.Item.Key == KeyRole.Added).Select(one => one.Item.Name)]);
    }

    // A query that groups by bins of time has a row for each bin, but one alert.
    private static List<SqlRow> LatestOfEachKey(List<SqlRow> rows, string[] details, LabelSetBuilder builder)
    {
        var withoutDetails = new LabelOverrides(details.Select(name => (name, "")));
        return
        [
            .. from row in rows
               group row by details is [] ? row.Labels : withoutDetails.Apply(row.Labels, builder) into same
               let time = same.Max(row => row.Time)
               let latest = same.Where(row => row.Time == time).ToArray()
               from row in latest
               select latest.Length > 1 ? row with { SharesKeys = true } : row,
        ];
    }

    private static Column? ValueColumnOf(Column[] columns, bool areAlerts)
    {
        if (Array.Find(columns, column => column.Item.IsSelector) is { } selector)
        {
            throw new QueryExecutionException($"the column {selector.Item.Name} is a struct: add ['value'], or use first or last");
        }

        if (areAlerts && Array.Find(columns, column => column.Item is { Type.Kind: SqlKind.Boolean, Role: ColumnRole.Computed }) is { } condition)
        {
            throw new QueryExecutionException($"each row is an alert, also where {condition.Item.Name} is false: move that condition to WHERE or HAVING");
        }

        Column[] numbers = Array.FindAll(columns, column => column.Item.Type is { IsNumber: true } or { Kind: SqlKind.Duration });
        Column[] measured = numbers is [_] ? numbers : Array.FindAll(numbers, column => !column.IsKey);
        return (Array.Find(columns, column => column.Item.Name == ValueColumn), measured) switch
        {
            ({ } named, _) when numbers.Contains(named) || named.Item.Type == SqlType.Boolean => named,
            ({ } named, _) => throw new QueryExecutionException(
                $"the column {ValueColumn} must be a number, not {named.Item.Type}: cast it with ::double, or give it another name"),
            (_, [var only]) => only,
            (_, []) => areAlerts ? null : throw new QueryExecutionException("the query of a recording rule must have a numeric column besides its keys"),
            _ => throw new QueryExecutionException(
                $"the query has several numeric columns ({string.Join(", ", measured.Select(column => column.Item.Name))}): name one {ValueColumn}"),
        };
    }

    private static double? NumberOf(in ColumnVector cells, int row, SqlType type) => type.Kind switch
    {
        _ when cells.IsNull(row) => null,
        SqlKind.Boolean => cells.Bits[row],
        SqlKind.Duration => cells.Bits[row] / NsPerSecond,
        _ => cells.NumberAt(row),
    };

    private static LabelSet LabelsOf(ColumnVector[] cells, int row, Column[] columns, LabelSetBuilder builder)
    {
        builder.Clear();
        foreach (Column column in columns)
        {
            ref ColumnVector cell = ref cells[column.Index];
            if (!cell.IsNull(row))
            {
                builder.Add(column.Name, column.IsText ? cell.TextAt(row) : System.Text.Encoding.UTF8.GetBytes(TextOf(cell, row, column.Item.Type)));
            }
        }

        return builder.Build();
    }

    // Machine 3 is "3", whether its field is a float or an integer. Adding 0 turns -0 into 0, which is the same key.
    private static string TextOf(in ColumnVector cells, int row, SqlType type) => type.Kind is SqlKind.Float64 or SqlKind.Duration
        ? DoubleText.Plain(NumberOf(cells, row, type)!.Value + 0.0)
        : Casts.Convert(cells[row], type == SqlType.Timestamp ? SqlType.Utc : type, SqlType.Text, isTry: false).AsString();

    private sealed record Column(int Index, SqlColumn Item)
    {
        public byte[] Name { get; } = System.Text.Encoding.UTF8.GetBytes(Item.Name);

        public bool IsText => Item.Type.Kind == SqlKind.Text;

        public bool IsTime => Item.Type.Kind is SqlKind.Timestamp or SqlKind.Date;

        public bool IsKey => Item.Key is KeyRole.Selected or KeyRole.Added;
    }
}
