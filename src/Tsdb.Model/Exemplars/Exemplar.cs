using System.Text.Json.Serialization;
using Tsdb.Model.Labels;

namespace Tsdb.Model.Exemplars;

/// <summary>An example observation of a series, with identifying labels such as a trace id.</summary>
/// <param name="Labels">The exemplar's labels, excluding those of the series.</param>
/// <param name="TimestampNs">Nanoseconds since the Unix epoch.</param>
/// <param name="Value">The observed value.</param>
[JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
internal sealed record Exemplar(LabelSet Labels, long TimestampNs, double Value);
