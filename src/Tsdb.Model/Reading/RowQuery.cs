using Tsdb.Model.Labels;
using Tsdb.Model.Matching;

namespace Tsdb.Model.Reading;

/// <summary>Specifies the rows of a table to read.</summary>
/// <param name="Selection">The conditions on tags, the range, and the terms of the read. It must have a read point.</param>
/// <param name="Fields">The distinct fields. A reader refers to them by their index.</param>
internal sealed record RowQuery(SeriesSelection Selection, RowField[] Fields)
{
    /// <summary>Fields whose value a row needs, with the numbers that it may be. The source may return other rows.</summary>
    public IReadOnlyList<(int Field, ValueFilter Values)> Required { get; init; } = [];

    /// <summary>Returns the matchers of the series that have these rows.</summary>
    public LabelMatcher[] SeriesMatchers() =>
        [LabelMatcher.OneOf(LabelNames.MetricName, Fields.Select(field => field.MetricName).Distinct()), .. Selection.Matchers];
}
