using System.Globalization;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>What a table has before an import, so that further rows continue its series.</summary>
/// <param name="Tags">The names of its tags.</param>
/// <param name="Fields">The types of each field.</param>
/// <param name="MappingJson">Its mapping as it is stored; null if it has none.</param>
internal sealed record StoredColumns(IReadOnlySet<string> Tags, ILookup<string, FieldType> Fields, string? MappingJson)
{
    public static StoredColumns None { get; } = new(new HashSet<string>(), Array.Empty<FieldType>().ToLookup(_ => ""), MappingJson: null);

    /// <summary>The tags that the scope of the caller's token gives to each row that it writes, and that each row has that it reads.</summary>
    public LabelSet ScopeTags { get; init; } = LabelSet.Empty;

    public SavedMapping Mapping { get; } = SavedMapping.Parse(MappingJson);

    /// <summary>The columns of <see cref="QueryOf"/>. A field with strings and numbers is read as each.</summary>
    public (string Name, string Type)[] TypedFields => field ??=
    [
        .. from types in Fields
           from type in types.Select(type => type == FieldType.Text || types.Count(other => other != FieldType.Text) == 1 ? type : FieldType.Float64).Distinct()
           select (types.Key, KeywordOf(type)),
    ];

    /// <summary>Returns the InfluxQL query for all values of some rows, up to the end of its condition. The table must have fields.</summary>
    public string QueryOf(string measurement, RowSelection rows)
    {
        string columns = string.Join(", ", TypedFields.Select(field => $"{LineSyntax.Quote(field.Name)}::{field.Type}"));
        string times = string.Create(CultureInfo.InvariantCulture, $"time >= {rows.MinTimeNs} AND time <= {rows.MaxTimeNs}");
        IEnumerable<string> conditions = rows.TagConditions(Tags.Except(ScopeTags.Select(tag => tag.Name)));
        return $"SELECT {columns} FROM {LineSyntax.Quote(measurement)} WHERE {string.Join(" AND ", conditions.Prepend(times))}";
    }

    /// <summary>Given a name and its inferred role, returns the role that the stored rows require; null if they require none.</summary>
    public ColumnRole? RoleOf(string name, ColumnRole inferred)
    {
        if (Fields.Contains(name))
        {
            return inferred == ColumnRole.Tag ? ColumnRole.Field : inferred;
        }

        return Tags.Contains(name) ? ColumnRole.Tag : null;
    }

    /// <summary>Returns true if there is a field of this name, but not with the type of a role.</summary>
    public bool HasOtherType(string name, ColumnRole role) => Fields.Contains(name) && !Fields[name].Contains(role switch
    {
        ColumnRole.Integer => FieldType.Signed64,
        ColumnRole.Unsigned => FieldType.Unsigned64,
        ColumnRole.String => FieldType.Text,
        _ => FieldType.Float64,
    });

    private static string KeywordOf(FieldType type) => type switch
    {
        FieldType.Text => "string",
        FieldType.Bool => "boolean",
        FieldType.Signed64 => "integer",
        FieldType.Unsigned64 => "unsigned",
        _ => "float",
    };
}
