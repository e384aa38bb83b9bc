using Tsdb.Model.Errors;
using Tsdb.Query;

namespace Tsdb.Sql.Tests.Operators;

/// <summary>Inputs large enough for radix passes, compaction and limits. Work is measured in checks for cancellation, not in time.</summary>
public sealed class OperatorScaleTests
{
    private const int RowCount = 20_000;
    private const string Wide = "(SELECT i, v, lpad(i::string, 1000, '0') s FROM m)"; // 20 MB, ascending

    private static readonly long[] Values = [.. Enumerable.Range(0, RowCount).Select(i => (i * 0x1E37_79B9_7F4A_7C15) >> (20 + (i % 44)))];

    private TestDatabase _database = null!;

    [OneTimeSetUp]
    public async Task OpenAsync() => _database = await TestDatabase.OpenAsync(string.Concat(Values.Select((v, i) => $"m i={i}i,v={v}i {i}000000000\n")));

    [OneTimeTearDown]
    public async Task CloseAsync() => await _database.DisposeAsync();

    [Test]
    public void Sort_StringsWithCommonPrefixesAndNulls_IsOrdinal([Values(7, 3000, RowCount)] int limit)
    {
        Answer answer = _database.Query($"SELECT i FROM m ORDER BY repeat('é', i % 11) || nullif(v, 0)::string DESC NULLS LAST, i DESC LIMIT {limit}");

        Assert.That(answer.Rows.Select(row => row[0]), Is.EqualTo(Enumerable.Range(0, RowCount).Reverse()
            .OrderByDescending(i => Values[i] == 0 ? null : new string('é', i % 11) + Values[i], StringComparer.Ordinal).Take(limit)));
    }

    [Test]
    public void Percentile_SkewedGroups_EqualsThatOfSortedValues([Values(0, 0.25, 0.5, 0.875, 1)] double fraction, [Values(50, RowCount)] int size)
    {
        Answer answer = _database.Query($"SELECT percentile_cont(v, {fraction}) FROM m GROUP BY i / {size} ORDER BY i / {size}");

        double rank = fraction * (size - 1);
        Assert.That(answer.Rows.Select(row => row[0]), Is.EqualTo(Values.Chunk(size).Select(group => group.Order().ToArray())
            .Select(sorted => double.Lerp(sorted[(int)rank], sorted[(int)Math.Ceiling(rank)], rank % 1))));
    }

    [TestCase("b.time BETWEEN a.time - INTERVAL '2s' AND a.time", (3 * RowCount) - 3)]
    [TestCase("a.time BETWEEN b.time AND b.time + INTERVAL '2s'", (3 * RowCount) - 3)]
    [TestCase("a.time >= b.time AND a.time - b.time <= INTERVAL '2s'", (3 * RowCount) - 3)]
    [TestCase("b.time - a.time BETWEEN INTERVAL '1s' AND INTERVAL '2s'", (2 * RowCount) - 3)]
    [TestCase("abs(extract(epoch FROM a.time - b.time)) <= 1", (3 * RowCount) - 2)]
    [TestCase("a.i % 2 = b.i % 2 AND abs(a.time::bigint - b.time::bigint) < 4e9", (3 * RowCount) - 4)]
    [TestCase("nullif(a.i, 5) IS NOT DISTINCT FROM nullif(b.i, 5)", RowCount)]
    public void Join_SelectiveCondition_DoesNotTestAllPairs(string condition, int count) =>
        Assert.That(QueryWithLittleWork($"SELECT count(*) FROM m a JOIN m b ON {condition}"), Is.EqualTo($"{count}i"));

    [TestCase("avg(i)", "i - 4000")]
    [TestCase("min(i)", "i - 8000")]
    [TestCase("median(i)", "i - 4000")]
    [TestCase("min((i + 100000)::string)", "(i + 92000)::string")]
    public void Window_LongFrames_DoesNotRecomputeEach(string call, string expected) => Assert.That(
        QueryWithLittleWork($"SELECT count(*) FROM (SELECT i, {call} OVER (ORDER BY time RANGE INTERVAL '8000s' PRECEDING) w FROM m) " +
            $"WHERE i >= 8000 AND w = {expected}"),
        Is.EqualTo($"{RowCount - 8000}i"));

    [TestCase($"SELECT i FROM {Wide} ORDER BY s DESC LIMIT 2 OFFSET 1", "19998i, 19997i")]
    [TestCase($"SELECT right(max(s), 5), right(min(s), 1) FROM {Wide} GROUP BY i % 100 ORDER BY 1 LIMIT 2", "19900 0, 19901 1")]
    [TestCase($"SELECT count(DISTINCT left(s, 996)), right(last_value(s ORDER BY i), 5) FROM {Wide}", "2i 19999")]
    public void Query_FewResultsOfMoreDataThanTheBudget_Completes(string query, string expected) =>
        Assert.That(_database.Query(query, WithSmallBudget()).ToString(), Is.EqualTo(expected));

    [TestCase($"SELECT i FROM {Wide} ORDER BY s")]
    [TestCase($"SELECT count(DISTINCT s) FROM {Wide}")]
    [TestCase($"SELECT max(s) FROM {Wide} GROUP BY i")]
    [TestCase($"SELECT string_agg(s, '') FROM {Wide}")]
    [TestCase($"SELECT lag(s) OVER (ORDER BY v) FROM {Wide}")]
    [TestCase($"SELECT count(*) FROM {Wide} a JOIN {Wide} b USING (s)")]
    [TestCase("SELECT median(a.v) FROM m a, m b")]
    public void Query_HoldsMoreThanTheBudget_FailsAndReleasesAll(string query)
    {
        SqlRequest request = WithSmallBudget();

        Assert.Throws<LimitExceededException>(() => _database.Query(query, request));
        Assert.That(request.Memory!.HeldBytes, Is.Zero);
    }

    [Test]
    public void Join_NoPairMatches_CanBeCanceled() =>
        Assert.Catch<OperationCanceledException>(() => QueryWithLittleWork("SELECT 1 FROM m a LEFT JOIN m b ON a.i + b.i < 0"));

    [Test]
    public void GapFill_TooManyBins_NamesTheLimit() => Assert.That(
        () => _database.Query("SELECT date_bin_gapfill(INTERVAL '1s', time), max(v) FROM m WHERE time BETWEEN '1970-01-01' AND '1971-01-01' GROUP BY 1"),
        Throws.InstanceOf<LimitExceededException>().With.Message.Contains("MaxBuckets"));

    private static SqlRequest WithSmallBudget() => TestDatabase.Request with { Memory = new QueryMemory(4 << 20), BatchRows = 128 };

    // Quadratic work would take more than 5,000 checks.
    private string QueryWithLittleWork(string query)
    {
        using var stop = new CancellationTokenSource();
        int checks = 0;
        return _database.Query(query, TestDatabase.Request with { GiveWay = Count }, stop.Token).ToString();

        void Count(CancellationToken _)
        {
            if (++checks == 2500)
            {
                stop.Cancel();
            }
        }
    }
}
