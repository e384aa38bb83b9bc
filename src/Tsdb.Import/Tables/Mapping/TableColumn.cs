using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>What becomes of a column.</summary>
/// <param name="Key">Its header in snake case. As stated by the user, also its header or position.</param>
/// <param name="Role">Its role.</param>
/// <param name="Name">The name of its tag or field; null for its key.</param>
internal sealed record TableColumn(string Key, ColumnRole Role, string? Name = null)
{
    /// <summary>The name of its tag or field. Queries cannot reach one that is named <c>time</c>.</summary>
    public string StoredName => Name ?? (Key == "time" && Role != ColumnRole.Time ? "time_value" : Key);

    public string RoleName => Role.ToString().ToLowerInvariant();

    public bool IsField => Role >= ColumnRole.Field;

    public bool TakesNumbers => Role is ColumnRole.Field or ColumnRole.Float or ColumnRole.Integer or ColumnRole.Unsigned;

    /// <summary>Reads a list of <c>COLUMN:ROLE[:NAME]</c>.</summary>
    /// <exception cref="MalformedMessageException">It is invalid.</exception>
    public static TableColumn[] ParseAll(string? text) => [.. (text ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Select(Parse)];

    public override string ToString() => Name is null ? $"{Key}:{RoleName}" : $"{Key}:{RoleName}:{Name}";

    /// <exception cref="MalformedMessageException">The role or the name is invalid.</exception>
    public static TableColumn Of(string key, string word, string? name, string definition)
    {
        if (!word.All(char.IsAsciiLetter) || !Enum.TryParse(word == "label" ? "tag" : word, ignoreCase: true, out ColumnRole role))
        {
            throw new MalformedMessageException(
                $"Invalid column definition \"{definition}\". Use COLUMN:ROLE or COLUMN:ROLE:NAME, where ROLE is time, tag, field, float, integer, unsigned, " +
                "boolean, string or ignore.");
        }

        if (role == ColumnRole.Time && name is not null)
        {
            throw new MalformedMessageException($"Invalid column definition \"{definition}\". Specify a format with time_format=FORMAT.");
        }

        return name is null || (LineSyntax.IsKey(name) && name != "time")
            ? new TableColumn(key, role, name)
            : throw new MalformedMessageException($"\"{name}\" cannot be the name of a tag or field.");
    }

    private static TableColumn Parse(string text)
    {
        string[] parts = text.Split(':', 3, StringSplitOptions.TrimEntries);
        return Of(parts[0], parts.ElementAtOrDefault(1) ?? "", parts is [_, _, { Length: > 0 } name] ? name : null, text);
    }
}

/// <summary>The roles of columns. Their names are those that users type, and those from <see cref="Field"/> on are fields.</summary>
internal enum ColumnRole : byte
{
    Ignore,
    Time,
    Tag,

    /// <summary>A float, a Boolean or a string, whichever each value is.</summary>
    Field,
    Float,
    Integer,
    Unsigned,
    Boolean,
    String,
}
