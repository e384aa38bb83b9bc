namespace Tsdb;

/// <summary>Makes a property of a record a tag, which identifies its series, instead of a field.</summary>
/// <param name="name">The tag key; null for the name of the property in snake case.</param>
[AttributeUsage(AttributeTargets.Property)]
public sealed class TsdbTagAttribute(string? name = null) : Attribute
{
    /// <summary>The tag key; null for the default.</summary>
    public string? Name { get; } = name;
}
