namespace Tsdb.Storage;

/// <summary>A name and its count.</summary>
/// <param name="Name">A metric name, label name or label pair.</param>
/// <param name="Count">The count; at least 1.</param>
internal readonly record struct NamedCount(string Name, long Count);
