namespace Tsdb;

/// <summary>Excludes a member of a record from writing and reading.</summary>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field)]
public sealed class TsdbIgnoreAttribute : Attribute;
