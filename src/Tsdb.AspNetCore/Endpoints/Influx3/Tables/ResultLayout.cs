namespace Tsdb.AspNetCore.Endpoints.Influx3.Tables;

/// <summary>The columns of a result in either language.</summary>
internal sealed record ResultLayout(IReadOnlyList<ResultColumn> Columns)
{
    /// <summary>For InfluxQL's series of measurements: the tags of <c>GROUP BY</c>, each with its index in <see cref="Columns"/>.</summary>
    public IReadOnlyList<(string Key, int Column, bool IsSelected)>? GroupTags { get; init; }
}
