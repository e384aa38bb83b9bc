using System.Diagnostics.CodeAnalysis;

namespace Tsdb;

/// <summary>Sets the converter of a property, or of all values of a type. That of a property takes precedence.</summary>
/// <param name="converterType">A <see cref="TsdbConverter{TValue, TStored}"/> with a public parameterless constructor.</param>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Enum | AttributeTargets.Interface)]
public sealed class TsdbConverterAttribute([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)] Type converterType)
    : Attribute
{
    /// <summary>The type of the converter.</summary>
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)]
    public Type ConverterType { get; } = converterType;
}
