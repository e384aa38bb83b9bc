namespace Tsdb.Storage.Exemplars;

/// <summary>An exemplar, whose labels refer to its state record.</summary>
/// <param name="Series">The labels of its series, canonical.</param>
/// <param name="Labels">Its own labels, canonical.</param>
/// <param name="TimestampNs">The timestamp.</param>
/// <param name="Value">The observed value.</param>
internal readonly record struct StoredExemplar(ReadOnlyMemory<byte> Series, ReadOnlyMemory<byte> Labels, long TimestampNs, double Value);
