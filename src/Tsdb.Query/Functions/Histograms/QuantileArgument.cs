using Tsdb.Query.Operators;

namespace Tsdb.Query.Functions.Histograms;

/// <summary>A quantile argument.</summary>
/// <param name="Values">The quantile at each step; owned.</param>
/// <param name="Position">Its position in the query, for warnings.</param>
internal sealed record QuantileArgument(ScalarValues Values, string Position);
