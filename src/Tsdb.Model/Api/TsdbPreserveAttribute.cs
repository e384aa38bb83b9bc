using System.Diagnostics.CodeAnalysis;

namespace Tsdb;

/// <summary>
/// Keeps the members of a record type in a trimmed or native program. A type needs it there if it is written through a base type or an interface, or read
/// through a private constructor or backing fields.
/// </summary>
/// <param name="type">The type that has this attribute, or one that derives from it.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Interface, AllowMultiple = true)]
public sealed class TsdbPreserveAttribute([DynamicallyAccessedMembers(TsdbPreserveAttribute.Members)] Type type) : Attribute
{
    private const DynamicallyAccessedMemberTypes Members =
        DynamicallyAccessedMemberTypes.AllConstructors | DynamicallyAccessedMemberTypes.AllFields | DynamicallyAccessedMemberTypes.PublicProperties;

    /// <summary>The type whose members are kept.</summary>
    public Type Type { get; } = type;
}
