namespace Tsdb;

/// <summary>Decides what happens to a record of this type that has the measurement, tags and time of an earlier one.</summary>
/// <remarks>
/// It is the default of <see cref="TsdbWriteOptions.Duplicates"/>. <c>WriteRecord</c> applies it to at least the last 100,000 records that it was given on the
/// same instance; without the attribute, it overwrites.
/// </remarks>
/// <param name="duplicates">The treatment.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Interface)]
public sealed class TsdbDuplicatesAttribute(TsdbDuplicates duplicates) : Attribute
{
    /// <summary>The treatment.</summary>
    public TsdbDuplicates Duplicates { get; } = duplicates;
}
