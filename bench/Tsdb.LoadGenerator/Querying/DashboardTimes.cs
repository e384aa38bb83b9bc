using System.Globalization;

namespace Tsdb.LoadGenerator.Querying;

/// <summary>The latencies of a dashboard's queries over its first load and its refreshes. Not thread-safe.</summary>
internal sealed class DashboardTimes
{
    private const int FirstRequestCount = 100;

    private readonly List<(string Name, double Milliseconds, int ResultCount)> _requests = [];

    /// <summary>Records a request. Call in the order of sending.</summary>
    /// <param name="name">The query's name, <c>kind.panel</c>.</param>
    /// <param name="milliseconds">The latency.</param>
    /// <param name="resultCount">The number of series, names or values returned.</param>
    public void Add(string name, double milliseconds, int resultCount) => _requests.Add((name, milliseconds, resultCount));

    /// <summary>
    /// Returns <c>name=milliseconds</c> lines: the median refresh of each query, the geometric means of each kind, and the total of the first 100 requests.
    /// Every query must have been recorded at least twice.
    /// </summary>
    public IEnumerable<string> Summarize()
    {
        List<(string Name, double First, double Refresh, int ResultCount)> queries =
        [
            .. from request in _requests
               group request by request.Name into runs
               select (runs.Key, runs.First().Milliseconds, Median(runs.Skip(1).Select(run => run.Milliseconds)), runs.Last().ResultCount),
        ];
        foreach ((string name, double first, double refresh, int resultCount) in queries)
        {
            yield return Line($"{name}={refresh:F3} first={first:F3} results={resultCount}");
        }

        foreach (IGrouping<string, (string Name, double First, double Refresh, int ResultCount)> kind in queries.GroupBy(query => query.Name.Split('.')[0]))
        {
            yield return Line($"{kind.Key}={Math.Exp(kind.Average(query => Math.Log(query.Refresh))):F3}");
            yield return Line($"{kind.Key}_first={Math.Exp(kind.Average(query => Math.Log(query.First))):F3}");
        }

        yield return Line($"first_requests={_requests.Take(FirstRequestCount).Sum(request => request.Milliseconds):F3}");
    }

    private static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    private static string Line(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
