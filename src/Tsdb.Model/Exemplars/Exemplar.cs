using System.Text.Json.Serialization;
using Tsdb.Model.Labels;

namespace Tsdb.Model.Exemplars;

/// <summary>One observation among those that a series sums up, with labels that lead to it, such as the id of a trace.</summary>
/// <param name="Labels">Its labels, beside those of the series.</param>
/// <param name="TimestampNs">Nanoseconds since the Unix epoch.</param>
/// <param name="Value">What was observed.</param>
[JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
public sealed record Exemplar(LabelSet Labels, long TimestampNs, double Value);
