namespace Tsdb.AspNetCore.Hosting;

/// <summary>Runs InfluxQL's continuous queries on schedule.</summary>
internal interface IContinuousQueryRunner
{
    /// <summary>Reports that a continuous query may have been created.</summary>
    void Wake();
}
