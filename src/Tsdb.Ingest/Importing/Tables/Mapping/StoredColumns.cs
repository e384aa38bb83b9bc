using Tsdb.Model.Schema;

namespace Tsdb.Ingest.Importing.Tables.Mapping;

/// <summary>What a table has before an import, so that further rows continue its series.</summary>
/// <param name="Tags">The names of its tags.</param>
/// <param name="Fields">The types of each field.</param>
/// <param name="MappingJson">Its mapping as it is stored; null if it has none.</param>
internal sealed record StoredColumns(IReadOnlySet<string> Tags, ILookup<string, FieldType> Fields, string? MappingJson)
{
    public static StoredColumns None { get; } = new(new HashSet<string>(), Array.Empty<FieldType>().ToLookup(_ => ""), MappingJson: null);

    public SavedMapping Mapping { get; } = SavedMapping.Parse(MappingJson);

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
}
