namespace Tsdb.Model.Reading;

/// <summary>Describes exactly the samples of a run, none of which is NaN. The times of the extremes are not known.</summary>
internal readonly record struct RunStatistics(double Min, double Max, double Sum);
