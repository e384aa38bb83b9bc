using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Schema;

namespace Tsdb.Sql.Scans;

/// <summary>What decides the type of a field's column.</summary>
/// <param name="Entries">The field in each scope.</param>
/// <param name="Held">The types of its stored values.</param>
internal sealed record FieldTyping(FieldEntry[] Entries, FieldType[] Held)
{
    public string Name => Entries[0].Name;

    /// <summary>The types of the values in the rows that the query selects.</summary>
    public FieldType[] Selected { get; init; } = Held;
}

/// <summary>A measurement as a table.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Parts">The measurement in each scope of the database and retention policy.</param>
/// <param name="Fields">The fields that make its rows. One that has several types comes first with that of its column.</param>
/// <param name="Columns">The columns, sorted by name.</param>
/// <param name="Hints">By field, what its reader must be told.</param>
internal sealed record StoredTable(string Name, Measurement[] Parts, ScanField[] Fields, SqlColumn[] Columns, ILookup<string, string> Hints)
{
    private readonly ILookup<string, ScanField> _byName = Fields.ToLookup(field => field.Name);

    /// <summary>The name under which a field or tag <c>time</c> is a column; null if there is none.</summary>
    public string? RenamedTime { get; init; }

    /// <summary>The fields that have values only in other retention policies, or none any more. A query can name them, but <c>*</c> omits them.</summary>
    public ScanField[] EmptyFields { get; init; } = [];

    /// <summary>By field, the <see cref="ScanField.IsWideOnly">integers</see> that its column of floats rounds. They make no rows of their own.</summary>
    public required ILookup<string, ScanField> WideIntegers { get; init; }

    /// <summary>The fields that have more than one of numbers, strings and Booleans.</summary>
    public required FieldTyping[] MixedFields { get; init; }

    /// <summary>The tags that have the name of a field, and so share its column.</summary>
    public required IReadOnlySet<string> TagsWithFields { get; init; }

    /// <summary>What any reader must be told that the table leaves out; null if nothing.</summary>
    public string? Omission { get; init; }

    /// <summary>Returns each type of a field that has several, that of its column first; otherwise nothing.</summary>
    public ScanField[] TypesOf(string field) => AllTypesOf(field).Skip(1).Any() ? [.. AllTypesOf(field)] : [];

    public ScanField FieldOf(ColumnRef column)
    {
        if (column.IsStaleness)
        {
            return new ScanField(column.Name, FieldType.Float64) { IsStaleness = true };
        }

        ScanField read =
            AllTypesOf(column.Name).FirstOrDefault(field => SqlType.Of(field.Type) == column.Type) ?? EmptyFields.First(field => field.Name == column.Name);

        // Only a cast may round: otherwise id = 1234567890123456789 would also match the neighboring IDs.
        return !column.IsVariant && WideIntegers.Contains(column.Name) ? read with { RefusesWide = true } : read;
    }

    private IEnumerable<ScanField> AllTypesOf(string field) => _byName[field].Concat(WideIntegers[field]);
}
