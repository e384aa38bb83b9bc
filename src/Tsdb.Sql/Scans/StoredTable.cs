using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Schema;

namespace Tsdb.Sql.Scans;

/// <summary>A measurement as a table.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Parts">The measurement in each scope of the database and retention policy.</param>
/// <param name="Fields">The fields that make its rows. One that has several types comes first with that of its column.</param>
/// <param name="Columns">The columns, sorted by name.</param>
/// <param name="Warnings">What a reader of each field must be told.</param>
internal sealed record StoredTable(string Name, Measurement[] Parts, ScanField[] Fields, SqlColumn[] Columns, ILookup<string, string> Warnings)
{
    private readonly ILookup<string, ScanField> _byName = Fields.ToLookup(field => field.Name);

    public ScanField FieldOf(ColumnRef column) => _byName[column.Name].First();
}
