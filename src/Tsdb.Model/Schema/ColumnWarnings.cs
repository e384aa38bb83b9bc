namespace Tsdb.Model.Schema;

/// <summary>The warnings of InfluxQL on a name with several meanings. Typed reads recognize them, so their text must not change.</summary>
internal static class ColumnWarnings
{
    private const string Unrecorded = "the wildcard leaves out metrics such as ";

    public static string FieldAndTag(string name) => $"{name} is both a field and a tag, and means the field: select the tag with \"{name}\"::tag";

    public static string UnrecordedFields(string metric, string measurement) =>
        $"{Unrecorded}{metric}, which may be unrecorded fields of {measurement}: select such fields by name";

    /// <summary>Returns true for the warning of <see cref="UnrecordedFields"/>.</summary>
    public static bool IsUnrecordedFields(string? warning) => warning?.StartsWith(Unrecorded, StringComparison.Ordinal) == true;

    /// <summary>Returns the start of the warning that values of another type are omitted.</summary>
    public static string ReadAs(string name) => $"the field {name} is read as ";

    /// <summary>Returns true for the warning of <see cref="ReadAs"/> on any field.</summary>
    public static bool IsReadAs(string? warning) =>
        warning is not null && warning.StartsWith("the field ", StringComparison.Ordinal) && warning.Contains(" is read as ", StringComparison.Ordinal);
}
