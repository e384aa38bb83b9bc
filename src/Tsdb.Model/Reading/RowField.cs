namespace Tsdb.Model.Reading;

/// <summary>The stored series that make one column of a table. They differ only in their tags.</summary>
/// <param name="MetricName">Their metric name.</param>
/// <param name="FieldLabel">The value of their field label; empty if they have none.</param>
/// <param name="IsTyped">True if they are in the typed namespace, and have opaque values instead of floats.</param>
internal readonly record struct RowField(string MetricName, string FieldLabel, bool IsTyped);
