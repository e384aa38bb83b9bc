using System.Text.Json;

namespace Tsdb.Differential.Tests.Releases.Generating;

/// <summary>A generated type.</summary>
/// <param name="Name">Its name in C#.</param>
/// <param name="Keyword"><c>class</c>, <c>record</c>, <c>struct</c>, <c>record struct</c> or <c>interface</c>.</param>
/// <param name="Own">The properties that it declares.</param>
internal sealed record Shape(string Name, string Keyword, Property[] Own)
{
    public Shape? Base { get; init; }

    public Shape? Interface { get; init; }

    /// <summary>The name in its <c>[TsdbMeasurement]</c>.</summary>
    public string? StoredName { get; init; }

    /// <summary>Members that are not mapped, such as events.</summary>
    public string[] OtherMembers { get; init; } = [];

    /// <summary>True if its constructor's parameters have default values.</summary>
    public bool HasDefaults { get; init; }

    /// <summary>The attributes and modifier of a second constructor, without parameters; null if there is none.</summary>
    public string? SecondConstructor { get; init; }

    /// <summary>True if it is declared without nullable reference types.</summary>
    public bool IsOblivious { get; init; }

    /// <summary>True if only its interface has the attributes.</summary>
    public bool OmitsAttributes { get; init; }

    public string Measurement => StoredName ?? Base?.StoredName ?? JsonNamingPolicy.SnakeCaseLower.ConvertName(Name);

    public Property[] Inherited => [.. (Base?.All ?? []).Where(inherited => Own.All(own => own.Name != inherited.Name))];

    public Property[] All => [.. Inherited, .. Own];

    public bool IsStruct => Keyword.EndsWith("struct", StringComparison.Ordinal);

    /// <summary>The parameters of its constructor.</summary>
    public Property[] Parameters => [.. Base?.Parameters ?? [], .. OwnParameters];

    private IEnumerable<Property> OwnParameters => Own.Where(property => property.Access == Access.Constructor);

    private bool IsPositional => Keyword.StartsWith("record", StringComparison.Ordinal);

    public Property[] With(Role role) => [.. All.Where(property => property.Role == role)];

    public string Declare()
    {
        string attribute = StoredName is null ? "" : $"[TsdbMeasurement(\"{StoredName}\")] ";
        string declaration = string.Join("\n    ", [$"{attribute}{Keyword} {Name}{Heading()}\n{{", .. Members()]) + "\n}";
        return IsOblivious ? $"#nullable disable\n{declaration}\n#nullable enable" : declaration;
    }

    private string Heading()
    {
        string parameters = IsPositional ? $"({string.Join(", ", Parameters.Select(DeclareParameter))})" : "";
        string arguments = IsPositional ? $"({string.Join(", ", (Base?.Parameters ?? []).Select(property => property.Name))})" : "";
        if (Base is not null)
        {
            return $"{parameters} : {Base.Name}{arguments}";
        }

        return Interface is null ? parameters : $"{parameters} : {Interface.Name}";
    }

    private IEnumerable<string> Members()
    {
        if (Keyword == "interface")
        {
            return Own.Select(property => $"{property.Attributes("")}{property.Type} {property.Name} {{ get; }}");
        }

        IEnumerable<Property> declared = IsPositional ? Own.Except(OwnParameters) : Own;
        List<string> constructors = IsPositional ? [] : [Constructor()];
        if (SecondConstructor is not null && Parameters.Length > 0 && !IsStruct)
        {
            constructors.Add($"{SecondConstructor} {Name}() : this({string.Join(", ", Parameters.Select(each => $"default({each.Kind.Type})!"))}) {{ }}");
        }

        return [.. constructors, .. declared.Select(property => AttributesOf(property, "") + property.Declare()), .. OtherMembers];
    }

    private string Constructor()
    {
        string chain = Base is null ? "" : $" : base({string.Join(", ", Base.Parameters.Select(property => property.Parameter))})";
        string body = string.Concat(OwnParameters.Select(property => $"{property.Name} = {property.Parameter}; "));
        return $"public {Name}({string.Join(", ", Parameters.Select(DeclareParameter))}){chain} {{ {body}}}";
    }

    private string DeclareParameter(Property property)
    {
        string attributes = IsPositional && Own.Contains(property) ? AttributesOf(property, "property: ") : "";
        string declaration = $"{attributes}{property.Type} {(IsPositional ? property.Name : property.Parameter)}";
        string value = property.Kind.IsConstant ? property.Kind.Values[0] : "default";
        return HasDefaults ? $"{declaration} = {value}" : declaration;
    }

    private string AttributesOf(Property property, string target) => OmitsAttributes ? "" : property.Attributes(target);
}
