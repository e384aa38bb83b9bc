namespace Tsdb;

/// <summary>Decides what happens to a record of this type that has the measurement, tags and time of an earlier one.</summary>
/// <remarks>Without it, the rule of the table applies, or else the record is rejected. <see cref="TsdbWriteOptions.Duplicates"/> overrides it.</remarks>
/// <param name="duplicates">The treatment.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Interface)]
public sealed class TsdbDuplicatesAttribute(TsdbDuplicates duplicates) : Attribute
{
    /// <summary>The treatment.</summary>
    public TsdbDuplicates Duplicates { get; } = duplicates;
}
