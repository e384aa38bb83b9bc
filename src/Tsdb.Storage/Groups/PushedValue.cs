namespace Tsdb.Storage.Groups;

/// <summary>The current value of a pushed series.</summary>
/// <param name="Family">Its metric family, the unit that a POST replaces: the metric name, without the suffix of a histogram's or summary's series.</param>
/// <param name="Value">The value.</param>
internal readonly record struct PushedValue(string Family, double Value);
