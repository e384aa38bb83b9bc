namespace Tsdb.Query.Aggregations;

/// <summary>A series that was in the top k of some step when it was read.</summary>
/// <param name="labels">Its canonical labels.</param>
/// <param name="dropsName">Whether its metric name is dropped at the end of the query.</param>
/// <param name="group">The index of its group.</param>
/// <param name="arrival">Its index among the candidates, in order of arrival.</param>
internal sealed class Candidate(byte[] labels, bool dropsName, int group, int arrival)
{
    public byte[] Labels => labels;

    public bool DropsName => dropsName;

    public int Group => group;

    public int Arrival => arrival;

    /// <summary>True if the series is in the final top k of some step.</summary>
    public bool IsKept { get; set; }
}
