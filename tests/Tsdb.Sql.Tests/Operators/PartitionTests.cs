using Tsdb.Query;

namespace Tsdb.Sql.Tests.Operators;

/// <summary>The operators that divide many rows among partitions. They do so from eight batches on, so small batches stand in for large tables.</summary>
[Parallelizable]
public sealed class PartitionTests
{
    private const int RowCount = 6000;

    private static readonly SqlRequest Divided = TestDatabase.Request with { BatchRows = 32, CallHelper = worker => new Thread(worker.Execute).Start() };

    private static readonly string[] Queries =
    [
        "SELECT url, count(*), sum(x), avg(n), min(user), max(x), median(n) FROM m GROUP BY 1",
        "SELECT user, n, first_value(url ORDER BY time), string_agg(url, ',' ORDER BY time), count(*) FILTER (WHERE x > 9) FROM m GROUP BY 1, 2",
        "SELECT x * (n % 2) * (1 - 2 * (n % 3 % 2)) AS zero_or_not, n, n AS again, count(*) FROM m GROUP BY 1, 2, 3",
        "SELECT DISTINCT user, host FROM m",
        "SELECT url, count(DISTINCT user), sum(DISTINCT n) FROM m GROUP BY 1",
        "SELECT host, count(DISTINCT url), count(DISTINCT user) FILTER (WHERE n > 5), count(*) FROM m GROUP BY 1",
        "SELECT count(DISTINCT url), approx_distinct(n) FROM m",
        "SELECT time, url, x - lag(x) OVER (PARTITION BY user ORDER BY time), lead(url) OVER (PARTITION BY user ORDER BY time) FROM m",
        "SELECT time, rank() OVER (PARTITION BY host, n % 3 ORDER BY x), sum(n) OVER (PARTITION BY host ORDER BY time ROWS 3 PRECEDING) FROM m",
    ];

    private readonly Dictionary<int, TestDatabase> _byWorkers = [];

    [OneTimeSetUp]
    public async Task OpenAsync()
    {
        var random = new Random(1);
        string lines = string.Concat(Enumerable.Range(0, RowCount).Select(row =>
            $"m,host=h{row % 3} url=\"/page/{random.Next(2500)}\",n={random.Next(700)}i{(row % 9 == 0 ? "" : $",x={random.Next(400) / 4.0}")}"
            + $"{(row % 7 == 0 ? "" : $",user=\"u{random.Next(900)}\"")} {row}\n"));
        foreach (int workers in (int[])[1, 2, 8])
        {
            _byWorkers[workers] = await TestDatabase.OpenAsync(lines, options => options with { Query = options.Query with { Parallelism = workers } });
        }
    }

    [OneTimeTearDown]
    public Task CloseAsync() => Task.WhenAll(_byWorkers.Values.Select(test => test.DisposeAsync().AsTask()));

    [TestCaseSource(nameof(Queries))]
    public void Query_Divided_HasTheRowsOfOneTableInOneOrderForAnyWorkers(string query)
    {
        int started = 0;
        Answer whole = _byWorkers[1].Query(query);

        Answer alone = _byWorkers[1].Query(query, Divided);
        Answer[] helped = [_byWorkers[2].Query(query, Divided with { CallHelper = Start }), _byWorkers[8].Query(query, Divided)];

        Assert.That(started, Is.GreaterThan(2), "No worker was called.");
        Assert.That(alone.ToString().Split(", ").Order(StringComparer.Ordinal), Is.EqualTo(whole.ToString().Split(", ").Order(StringComparer.Ordinal)));
        Assert.That(helped.Select(answer => answer.ToString()), Is.All.EqualTo(alone.ToString()));

        void Start(IThreadPoolWorkItem worker)
        {
            Interlocked.Increment(ref started);
            Divided.CallHelper(worker);
        }
    }

    [TestCaseSource(nameof(Queries))]
    public void Query_CanceledAtAnyPoint_StopsAndReleasesItsMemory(string query)
    {
        var memory = new QueryMemory(1 << 30);
        int checks = 0;
        _byWorkers[8].Query(query, Divided with { GiveWay = _ => Interlocked.Increment(ref checks) });

        for (int point = 1; point < checks * 9 / 10; point += checks / 10)
        {
            using var stop = new CancellationTokenSource();
            int left = point;
            SqlRequest request = Divided with { Memory = memory, GiveWay = _ => CancelAtZero(Interlocked.Decrement(ref left), stop) };

            Assert.That(() => _byWorkers[8].Query(query, request, stop.Token), Throws.InstanceOf<OperationCanceledException>());
            Assert.That(memory.HeldBytes, Is.Zero);
        }

        static void CancelAtZero(int left, CancellationTokenSource stop)
        {
            if (left == 0)
            {
                stop.Cancel();
            }
        }
    }

    [Test]
    public void Query_StringsOfEveryShortLength_AreKeysOfTheirOwn()
    {
        string[] texts = ["", .. from length in Enumerable.Range(1, 9) from last in "ab\u00e9" select new string('a', length - 1) + last];
        string rows = string.Join(", ", texts.Concat(texts).Select(text => $"('{text}')"));

        Answer groups = _byWorkers[1].Query($"SELECT '<' || t || '>', count(*) FROM (VALUES {rows}) AS v(t) GROUP BY t");

        Assert.That(groups.ToString(), Is.EqualTo(string.Join(", ", texts.Select(text => $"<{text}> 2i"))));
    }

    [Test]
    public void Top_WithABound_HasTheFirstRowsOfTheWholeOrder(
        [Values("x", "x DESC", "x DESC NULLS LAST", "x NULLS FIRST", "n DESC", "-x * 2", "n, x DESC")] string order, [Values(1, 20, 1000)] int limit)
    {
        string query = $"SELECT time, url, user FROM m WHERE url <> '/page/1' ORDER BY {order}, time";
        string[] all = _byWorkers[1].Query(query).ToString().Split(", ");

        Answer top = _byWorkers[8].Query($"{query} LIMIT {limit} OFFSET 2", Divided);

        Assert.That(top.ToString().Split(", "), Is.EqualTo(all[2..(2 + limit)]));
    }

    [TestCase("SELECT url FROM m ORDER BY x LIMIT 3", true)]
    [TestCase("SELECT 1 / n, url FROM m ORDER BY x LIMIT 3", false)]
    [TestCase("SELECT x FROM m ORDER BY x LIMIT 3", false)]
    public void Explain_Top_HasABoundOnlyIfItSavesReadingAndHidesNoError(string query, bool hasBound) =>
        Assert.That(_byWorkers[1].Query($"EXPLAIN {query}").ToString().Contains("may_be_top(x)", StringComparison.Ordinal), Is.EqualTo(hasBound));
}
