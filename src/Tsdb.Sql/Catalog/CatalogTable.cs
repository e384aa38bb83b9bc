using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Catalog;

/// <summary>A column under the name by which a query refers to it.</summary>
/// <param name="Name">That name.</param>
/// <param name="Column">The column, which has its stored name.</param>
/// <param name="IsHidden">True if <c>*</c> omits it.</param>
internal sealed record CatalogColumn(string Name, ColumnRef Column, bool IsHidden = false);

/// <summary>One use of a table in a query: a plan that reads all of it into new columns, and their names.</summary>
internal sealed record CatalogTable(Plan Plan, IReadOnlyList<CatalogColumn> Columns)
{
    public static CatalogTable Of(InformationPlan view) => new(view, [.. view.Columns.Select(column => new CatalogColumn(column.Name, column))]);

    public static CatalogTable Of(StoredTable table)
    {
        CatalogColumn[] columns =
        [
            .. table.Columns.Select(column => new CatalogColumn(column.Name, StoredColumnOf(table, column))),
            .. table.EmptyFields.Select(field => new CatalogColumn(field.Name, new(field.Name, SqlType.Of(field.Type), ColumnRole.Field), IsHidden: true)),
        ];
        ColumnRef[] scanned =
        [
            .. columns.SelectMany(column => column.Column.Variants.Prepend(column.Column)),
            .. columns.Select(column => column.Column.OwnValues).OfType<ColumnRef>(),
        ];
        return new CatalogTable(new ScanPlan(new TableSelection(table, Model.Time.TimeRange.All), scanned), columns);
    }

    private static ColumnRef StoredColumnOf(StoredTable table, SqlColumn column)
    {
        string name = column.Name == table.RenamedTime ? TableBuilder.Time : column.Name;
        IEnumerable<SqlType> types = column.Role == ColumnRole.Field ? table.TypesOf(name).Select(field => SqlType.Of(field.Type)) : [];
        return new ColumnRef(name, column.Type, column.Role)
        {
            Variants = [.. types.Select(type => new ColumnRef(name, type, ColumnRole.Field) { IsVariant = true })],
            OwnValues = column.Role == ColumnRole.Field && table.Warnings[name].Any(warning => warning.HidesValues)
                ? new ColumnRef(name, column.Type, column.Role)
                : null,
        };
    }
}
