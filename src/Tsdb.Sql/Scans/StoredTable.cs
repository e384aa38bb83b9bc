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

    /// <summary>The name under which a field or tag <c>time</c> is a column; null if there is none.</summary>
    public string? RenamedTime { get; init; }

    /// <summary>The fields that have values only in other retention policies, or none any more. A query can name them, but <c>*</c> omits them.</summary>
    public ScanField[] EmptyFields { get; init; } = [];

    /// <summary>What any reader must be told that the table leaves out; null if nothing.</summary>
    public string? Omission { get; init; }

    /// <summary>Returns each type of a field that has several, that of its column first; otherwise nothing.</summary>
    public ScanField[] TypesOf(string field) => _byName[field].Skip(1).Any() ? [.. _byName[field]] : [];

    public ScanField FieldOf(ColumnRef column) =>
        _byName[column.Name].FirstOrDefault(field => SqlType.Of(field.Type) == column.Type) ?? EmptyFields.First(field => field.Name == column.Name);
}
