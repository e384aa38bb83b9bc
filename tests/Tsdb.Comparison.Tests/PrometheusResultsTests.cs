using Tsdb.Embedded;
using Tsdb.Query.Results;

namespace Tsdb.Comparison.Tests;

/// <summary>Compares query results, from the memtable and from blocks, with those recorded from Prometheus 3.5 over the same data.</summary>
/// <remarks><see cref="RecordPrometheusResults"/> regenerates the recorded results.</remarks>
[TestFixture(false)]
[TestFixture(true)]
public sealed class PrometheusResultsTests(bool fromBlocks)
{
    private readonly Dictionary<DataSet, TimeSeriesDatabase> _databases = [];
    private readonly Dictionary<DataSet, RecordedResults> _recorded = [];

    [OneTimeSetUp]
    public async Task LoadAsync()
    {
        foreach (DataSet dataSet in DataSet.All)
        {
            _recorded[dataSet] = RecordedResults.Load(dataSet);
            _databases[dataSet] = await Databases.LoadAsync(dataSet);
            if (fromBlocks)
            {
                await _databases[dataSet].CompactAsync();
            }
        }
    }

    [OneTimeTearDown]
    public async Task CloseAsync()
    {
        foreach (TimeSeriesDatabase database in _databases.Values)
        {
            await database.DisposeAsync();
        }
    }

    [TestCaseSource(typeof(ComparedQueries), nameof(ComparedQueries.All))]
    public void InstantQuery_MatchesPrometheus(ComparedQuery query)
    {
        for (int i = 0; i < query.DataSet.InstantsSeconds.Length; i++)
        {
            using QueryResult result = _databases[query.DataSet].Query(query.Text, query.DataSet.InstantsSeconds[i] * 1000);

            Assert.That(NormalizedResult.FromQueryResult(result).DifferencesTo(_recorded[query.DataSet].Instant(query.Text, i)), Is.Empty);
        }
    }

    [TestCaseSource(typeof(ComparedQueries), nameof(ComparedQueries.All))]
    public void RangeQuery_MatchesPrometheus(ComparedQuery query)
    {
        DataSet data = query.DataSet;
        using QueryResult result = _databases[data].QueryRange(query.Text, data.StartSeconds * 1000, data.EndSeconds * 1000, data.StepSeconds * 1000);

        Assert.That(NormalizedResult.FromQueryResult(result).DifferencesTo(_recorded[data].Range(query.Text)), Is.Empty);
    }

    [Test]
    public void RecordedResults_AreRarelyEmpty()
    {
        int empty = ComparedQueries.All.Count(query => _recorded[query.DataSet].Range(query.Text).PointCount == 0);

        Assert.That(empty, Is.LessThanOrEqualTo(3), "comparing empty results proves nothing");
    }
}
