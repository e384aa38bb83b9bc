using Tsdb.Differential.Tests.Data;
using Tsdb.Differential.Tests.Querying;
using Tsdb.Testing.Files;

namespace Tsdb.Differential.Tests;

/// <summary>Runs the PromQL compliance suite's queries over its data, as a 10 min range query with a 10 s step and as an instant query.</summary>
public sealed class ComplianceQueriesTests
{
    private const long StartSeconds = DataSeries.StartSeconds + (5 * 1140);
    private const long EndSeconds = StartSeconds + 600;

    private DatabasePair? _databases;

    public static IEnumerable<TestCaseData> Queries() => RepositoryPaths.ConformanceWith("promql/compliance-queries.txt") is not { } directory
        ? [new TestCaseData("").Ignore(RepositoryPaths.NoConformanceData)]
        : ((string[])["compliance-queries.txt", "compliance-should-fail.txt"])
            .SelectMany(file => File.ReadLines(Path.Combine(directory, "promql", file)))
            .Where(line => line.Length > 0)
            .Select(query => new TestCaseData(query));

    [OneTimeSetUp]
    public async Task StartAsync() => _databases = await DatabasePair.StartAsync([.. DemoTargets.Series()]);

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        if (_databases is not null)
        {
            await _databases.DisposeAsync();
        }
    }

    [TestCaseSource(nameof(Queries))]
    public async Task ComplianceQuery_MatchesPrometheus(string query)
    {
        foreach (QueryRequest request in (QueryRequest[])[new(query, StartSeconds, EndSeconds, 10), new(query, StartSeconds)])
        {
            (QueryResponse ours, QueryResponse theirs) = await _databases!.QueryAsync(request);

            Assert.That(ResponseComparer.Difference(request, ours, theirs), Is.Null, $"{request}\nours:       {ours.Text}\nPrometheus: {theirs.Text}");
        }
    }
}
