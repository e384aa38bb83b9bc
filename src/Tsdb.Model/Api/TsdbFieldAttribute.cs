namespace Tsdb;

/// <summary>Names the field or result column of a property. Without it, the name is that of the property in snake case.</summary>
/// <param name="name">The field key or column name. <c>time</c> selects the time of a record with several dates, or with a <see cref="DateOnly"/>.</param>
[AttributeUsage(AttributeTargets.Property)]
public sealed class TsdbFieldAttribute(string name) : Attribute
{
    /// <summary>The field key or column name.</summary>
    public string Name { get; } = name;
}
