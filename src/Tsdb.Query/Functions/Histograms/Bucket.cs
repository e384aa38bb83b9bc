namespace Tsdb.Query.Functions.Histograms;

/// <summary>One bucket of a classic histogram at one step.</summary>
/// <param name="UpperBound">The value of its <c>le</c> label.</param>
/// <param name="Count">The cumulative count of observations up to the upper bound.</param>
internal record struct Bucket(double UpperBound, double Count);
