using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Types;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Catalog;

/// <summary>A column under the name by which a query refers to it.</summary>
/// <param name="Name">That name.</param>
/// <param name="Column">The column, which has its stored name.</param>
/// <param name="IsHidden">True if <c>*</c> omits it.</param>
internal sealed record CatalogColumn(string Name, ColumnRef Column, bool IsHidden = false)
{
    /// <summary>The tag with the name of this field; null if there is none.</summary>
    public ColumnRef? Tag { get; init; }

    /// <summary>True if the selected rows have values that the column's type cannot show.</summary>
    public bool HasOtherValues { get; init; }

    /// <summary>True if the selected rows have Booleans, although the column has another type.</summary>
    public bool HasBooleans { get; init; }

    /// <summary>True if it was a tag or a string before it had values of other types.</summary>
    public bool BeganAsText { get; init; }
}

/// <summary>One use of a table in a query: a plan that reads all of it into new columns, and their names.</summary>
internal sealed record CatalogTable(Plan Plan, IReadOnlyList<CatalogColumn> Columns)
{
    public static CatalogTable Of(InformationPlan view) => new(view, [.. view.Columns.Select(column => new CatalogColumn(column.Name, column))]);

    public static CatalogTable Of(StoredTable table)
    {
        var mixed = table.MixedFields.ToDictionary(field => field.Name);
        CatalogColumn[] columns =
        [
            .. table.Columns.Select(column => StoredColumnOf(table, column, mixed)),
            .. table.EmptyFields.Select(field => new CatalogColumn(field.Name, new(field.Name, SqlType.Of(field.Type), ColumnRole.Field), IsHidden: true)),
        ];
        ColumnRef[] scanned =
        [
            .. columns.SelectMany(column => column.Column.Variants.Prepend(column.Column)),
            .. columns.Select(column => column.Tag).OfType<ColumnRef>(),
        ];
        return new CatalogTable(new ScanPlan(new TableSelection(table, Model.Time.TimeRange.All), scanned), columns);
    }

    private static CatalogColumn StoredColumnOf(StoredTable table, SqlColumn column, Dictionary<string, FieldTyping> mixedFields)
    {
        string name = column.Name == table.RenamedTime ? TableBuilder.Time : column.Name;
        if (column.Role != ColumnRole.Field)
        {
            return new CatalogColumn(column.Name, new ColumnRef(name, column.Type, column.Role));
        }

        ScanField[] types = table.TypesOf(name);
        ColumnRef[] variants = Array.ConvertAll(types, field => new ColumnRef(name, SqlType.Of(field.Type), ColumnRole.Field) { IsVariant = true });
        FieldTyping? mixed = mixedFields.GetValueOrDefault(name);
        FieldType[] others = [.. (mixed?.Selected ?? []).Where(type => !type.IsNumber && SqlType.Of(type) != column.Type)];
        return new CatalogColumn(column.Name, new ColumnRef(name, column.Type, ColumnRole.Field) { Variants = variants })
        {
            Tag = table.TagsWithFields.Contains(name) ? new ColumnRef(name, SqlType.Text, ColumnRole.Tag) : null,
            HasOtherValues = Array.Exists(types, field => others.Contains(field.Type)),
            HasBooleans = others.Contains(FieldType.Bool),
            BeganAsText = table.TagsWithFields.Contains(name) || mixed?.Entries[0].Types[0] == FieldType.Text,
        };
    }
}
