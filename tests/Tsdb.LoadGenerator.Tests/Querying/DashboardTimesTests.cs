using Tsdb.LoadGenerator.Querying;

namespace Tsdb.LoadGenerator.Tests.Querying;

public sealed class DashboardTimesTests
{
    [Test]
    public void Summarize_SeveralRounds_SeparatesTheFirstFromTheRefreshes()
    {
        var times = new DashboardTimes();
        foreach ((double cpu, double load) in new[] { (100.0, 4.0), (1, 8), (3, 8) })
        {
            times.Add("host.cpu", cpu, resultCount: 7);
            times.Add("host.load", load, resultCount: 1);
        }

        string[] expected =
            ["host.cpu=2.000 first=100.000 results=7", "host.load=8.000 first=4.000 results=1", "host=4.000", "host_first=20.000", "first_requests=124.000"];
        Assert.That(times.Summarize(), Is.EqualTo(expected));
    }
}
