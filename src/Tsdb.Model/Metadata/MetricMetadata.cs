namespace Tsdb.Model.Metadata;

/// <summary>The metadata of a metric family.</summary>
/// <param name="Family">The family's name, such as <c>http_request_duration_seconds</c>.</param>
/// <param name="Type">The metric type.</param>
/// <param name="Help">The help text; may be empty.</param>
/// <param name="Unit">The unit of its values, such as <c>seconds</c>; may be empty.</param>
internal sealed record MetricMetadata(string Family, MetricType Type, string Help, string Unit);
