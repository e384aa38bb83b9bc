using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Functions.Histograms;

/// <summary>One bucket of a classic histogram at every step.</summary>
/// <param name="UpperBound">The value of its <c>le</c> label.</param>
/// <param name="Counts">The cumulative count of observations up to the upper bound.</param>
internal readonly record struct BucketColumn(double UpperBound, KeptColumn Counts);
