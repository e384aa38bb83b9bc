namespace Tsdb.Model.Reading;

/// <summary>The first or the last samples of a series in a range. Every stored sample counts, including a staleness marker.</summary>
/// <param name="Count">Their number; at least 1.</param>
/// <param name="FromEnd">True for the last ones.</param>
internal readonly record struct SampleEnds(int Count, bool FromEnd);
