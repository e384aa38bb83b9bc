using System.Text.Json;
using Tsdb.Differential.Tests.Releases.Host;

namespace Tsdb.Differential.Tests.Releases.Generating;

internal enum Role { Field, Tag, Time, Ignored }

/// <summary>How a property gets its value.</summary>
internal enum Access
{
    Setter,
    Init,
    Required,
    Constructor,

    /// <summary>A setter with a body, and a field whose name is not the property's.</summary>
    WrappingSetter,

    /// <summary>A method sets it, as it does the next two.</summary>
    PrivateSetter,
    NamesakeField,
    UnrelatedField,

    /// <summary>A getter without state, whose value is constant or changes with the clock.</summary>
    Computed,
    Throwing,
}

/// <summary>A property of a generated type.</summary>
internal sealed record Property(string Name, ValueKind Kind, Role Role)
{
    public Access Access { get; init; }

    public bool IsNullable { get; init; }

    /// <summary>True if the program always leaves it null.</summary>
    public bool IsNeverSet { get; init; }

    /// <summary>The name in its attribute.</summary>
    public string? StoredName { get; init; }

    /// <summary>The expression of its initializer, or of its getter if it is computed.</summary>
    public string? Initial { get; init; }

    /// <summary>An attribute of System.Text.Json.</summary>
    public string? JsonAttribute { get; init; }

    public string Modifier { get; init; } = "";

    public string Column => StoredName ?? (Role == Role.Time ? "time" : JsonNamingPolicy.SnakeCaseLower.ConvertName(Name));

    public string Type => IsNullable ? $"{Kind.Type}?" : Kind.Type;

    public bool HasSetMethod => Access is Access.PrivateSetter or Access.NamesakeField or Access.UnrelatedField;

    public string Parameter => $"@{JsonNamingPolicy.CamelCase.ConvertName(Name)}";

    /// <param name="target">Empty, or <c>property: </c> for a positional parameter.</param>
    public string Attributes(string target)
    {
        string? mapping = (Role, StoredName) switch
        {
            (Role.Ignored, _) => "TsdbIgnore",
            (Role.Tag, null) => "TsdbTag",
            (Role.Tag, _) => $"TsdbTag(\"{StoredName}\")",
            (_, null) => null,
            _ => $"TsdbField(\"{StoredName}\")",
        };
        return string.Concat(new[] { mapping, JsonAttribute }.OfType<string>().Select(attribute => $"[{target}{attribute}] "));
    }

    /// <summary>Returns its declaration without attributes, followed by the members that it needs.</summary>
    public string Declare()
    {
        string head = $"public {Modifier}{Type} {Name}";
        string initializer = Initial is null ? "" : $" = {Initial};";
        string field = Access == Access.NamesakeField ? $"_{Parameter[1..]}" : $"_current{Name}";
        string fieldDeclaration = $"private {Type} {field}{(Initial is null ? ";" : initializer)}";
        return Access switch
        {
            Access.Setter => $"{head} {{ get; set; }}{initializer}",
            Access.Init => $"{head} {{ get; init; }}{initializer}",
            Access.Required => $"required {head} {{ get; init; }}",
            Access.Constructor => $"{head} {{ get; }}",
            Access.WrappingSetter => $"{head} {{ get => {field}; set => {field} = value; }} {fieldDeclaration}",
            Access.PrivateSetter => $"{head} {{ get; private set; }}{initializer} public void Set{Name}({Type} value) => {Name} = value;",
            Access.Computed => $"{head} => {Initial};",
            Access.Throwing => $"{head} => throw new InvalidOperationException(\"{Session.ThrowingProperty} is not loaded.\");",
            _ => $"{head} => {field}; {fieldDeclaration} public void Set{Name}({Type} value) => {field} = value;",
        };
    }
}
