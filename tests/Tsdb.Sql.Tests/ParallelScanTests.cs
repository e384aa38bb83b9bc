using Tsdb.Query;

namespace Tsdb.Sql.Tests;

/// <summary>Long series are read in pieces by the query's workers, whose number must not show in a result.</summary>
[TestFixture(1)]
[TestFixture(3)]
[TestFixture(600)]
public sealed class ParallelScanTests(int seriesCount)
{
    private const int RowCount = 160_000;
    private const int CompactedCount = 150_000;
    private const int OverwrittenEvery = 9973;
    private const long Wide = 1L << 60;

    private static readonly int[] Threads = [1, 2, 8];

    private readonly List<TestDatabase> _databases = [];

    private static IEnumerable<int> Rows => Enumerable.Range(0, RowCount);

    [OneTimeSetUp]
    public async Task OpenAsync()
    {
        string compacted = string.Concat(Rows.Take(CompactedCount).Select(row => LineOf(row, row % OverwrittenEvery == 0 ? -1 : row)));
        string recent = string.Concat(Rows.Where(row => row >= CompactedCount || row % OverwrittenEvery == 0).Select(row => LineOf(row, row)));
        foreach (int threads in Threads)
        {
            _databases.Add(await TestDatabase.OpenAsync(compacted, options => options with { Query = options.Query with { Parallelism = threads } }));
            await _databases[^1].Database.CompactAsync(CancellationToken.None);
            await _databases[^1].WriteAsync(recent);
        }
    }

    [OneTimeTearDown]
    public async Task CloseAsync()
    {
        foreach (TestDatabase database in _databases)
        {
            await database.DisposeAsync();
        }
    }

    [TestCase("SELECT id, sum(x * y), avg(x * x), sum(y), count(*) FROM m GROUP BY 1")]
    [TestCase("SELECT date_bin(INTERVAL '1 microsecond', time), avg(x), max(x), count(x) FROM m GROUP BY 1")]
    [TestCase("SELECT n % 7, sum(x), count(y), min(s) FROM m WHERE x < 0.9 GROUP BY 1")]
    [TestCase("SELECT s, sum(x), max(w) FROM m WHERE s LIKE '%77%' GROUP BY 1")]
    public void Query_WithAnyNumberOfWorkers_HasTheSameBitsAndOrder(string query) => Assert.That(QueryAll(query), Is.Not.Empty);

    [Test]
    public void Query_OfAllRows_SeesEachOnce() => Assert.That(
        QueryAll("SELECT count(*), sum(n + 0), count(y), count(DISTINCT s), sum(w % 1000) FROM m"),
        Is.EqualTo($"{RowCount}i {Rows.Sum(row => (long)row)}i {Rows.Count(HasY)}i {RowCount}i {Rows.Sum(row => (Wide + row) % 1000)}i"));

    [TestCase("s LIKE '%777%'", "777")]
    [TestCase("s LIKE '/%777%'", "777")]
    [TestCase("s ~ '7{2}7'", "777")]
    [TestCase("s LIKE '%0;/%'", "none")] // only two strings together have it
    [TestCase("s = '/149999;'", "/149999;")]
    [TestCase("s IN ('/8192;', '/8192', '')", "/8192;")]
    [TestCase("n = 159999", "/159999;")]
    public void Query_WithARareMatch_HasItsOtherFields(string condition, string infix)
    {
        int[] rows = [.. Rows.Where(row => TextOf(row).Contains(infix, StringComparison.Ordinal))];

        Assert.That(
            QueryAll($"SELECT count(*), coalesce(sum(n + 0), 0), count(y), coalesce(sum(length(s)), 0) FROM m WHERE {condition}"),
            Is.EqualTo($"{rows.Length}i {rows.Sum()}i {rows.Count(HasY)}i {rows.Sum(row => TextOf(row).Length)}i"));
    }

    [Test]
    public void Query_WhoseConditionNoRowPasses_ReadsNoOtherField()
    {
        var progress = new QueryProgress();

        Answer answer = _databases[0].Query("SELECT * FROM m WHERE s LIKE '%none%'", TestDatabase.Request with { Progress = progress });

        Assert.That(answer.Rows, Is.Empty);
        Assert.That(progress.SamplesRead, Is.EqualTo(RowCount));
    }

    private static bool HasY(int row) => row % 5000 < 3000;

    private static string TextOf(int row) => $"/{row};";

    private string LineOf(int row, int number) =>
        $"m,id=d{row % seriesCount} x={Math.Abs(Math.Sin(row))},n={number}i,w={Wide + row}i,s=\"{TextOf(number)}\""
        + $"{(HasY(row) ? $",y={Math.Cos(row)}" : "")} {row}\n";

    private string QueryAll(string query)
    {
        string alone = _databases[0].Query(query).ToString();
        foreach ((TestDatabase database, int threads) in _databases.Zip(Threads).Skip(1))
        {
            int started = 0;
            Assert.That(database.Query(query, TestDatabase.Request with { CallHelper = Start }).ToString(), Is.EqualTo(alone), $"{threads} threads");
            Assert.That(started, Is.GreaterThanOrEqualTo(Math.Min(2, threads - 1)), "Too few workers were called.");

            void Start(IThreadPoolWorkItem worker)
            {
                started++;
                new Thread(worker.Execute).Start();
            }
        }

        return alone;
    }
}
