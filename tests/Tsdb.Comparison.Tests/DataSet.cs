namespace Tsdb.Comparison.Tests;

/// <summary>A file in data-samples and the times at which it is queried.</summary>
/// <param name="Name">The file name without extension; also the name of the recorded results.</param>
/// <param name="InstantsSeconds">Times of instant queries, in seconds since the Unix epoch.</param>
/// <param name="StartSeconds">The first step of the range query.</param>
/// <param name="EndSeconds">The end of the range query.</param>
/// <param name="StepSeconds">The step of the range query.</param>
public sealed record DataSet(string Name, long[] InstantsSeconds, long StartSeconds, long EndSeconds, long StepSeconds)
{
    /// <summary>5 min of one host's metrics, at 10 s intervals.</summary>
    public static DataSet LinuxHost { get; } = new("linux-host", [1795516341, 1795516458], 1795516220, 1795516460, 30);

    /// <summary>3 months of hourly weather data.</summary>
    public static DataSet Weather { get; } = new("seattle-weather-hourly", [1262966400, 1266300000], 1263999720, 1264086120, 7200);

    public static DataSet[] All => [LinuxHost, Weather];

    public string FileName => $"{Name}.lp";

    public override string ToString() => Name;
}
