using Tsdb.Tool.SeriesNotation;

namespace Tsdb.Conformance.Tests.Reading;

/// <summary><c>load</c></summary>
internal sealed record LoadCommand(int LineNumber, long StepMs, IReadOnlyList<SeriesLine> Series, bool WithCustomBuckets) : ScriptCommand(LineNumber)
{
    /// <summary>True if it has a line such as <c>name@st _ -30s</c>, which is not loaded.</summary>
    public bool HasStartTimestamps { get; init; }
}
