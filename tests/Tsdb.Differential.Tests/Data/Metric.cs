namespace Tsdb.Differential.Tests.Data;

/// <summary>Describes a generated metric for the query generator.</summary>
/// <param name="Name">The metric name.</param>
/// <param name="Kind">The kind of values.</param>
/// <param name="Labels">The label names of its series.</param>
internal sealed record Metric(string Name, MetricKind Kind, params string[] Labels);
