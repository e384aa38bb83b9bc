namespace Tsdb;

/// <summary>Names the measurement of a record type. Without it, the name is that of the type in snake case.</summary>
/// <param name="name">The measurement.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct)]
public sealed class TsdbMeasurementAttribute(string name) : Attribute
{
    /// <summary>The measurement.</summary>
    public string Name { get; } = name;
}
