using Tsdb.Model.Matching;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.RemoteRead;

/// <summary>One query of a remote-read request.</summary>
/// <param name="Range">The time range, inclusive, in whole milliseconds.</param>
/// <param name="Matchers">All must match; none selects every series.</param>
internal sealed record RemoteReadQuery(TimeRange Range, IReadOnlyList<LabelMatcher> Matchers);
