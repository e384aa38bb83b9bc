namespace Tsdb.Sql.Tests.Operators;

/// <summary>Extreme values, which the comparison with DuckDB does not have.</summary>
public sealed class OperatorTests
{
    private const string NaN = "'NaN'::double";
    private const string Infinity = "'inf'::double";

    private TestDatabase _database = null!;

    [OneTimeSetUp]
    public async Task OpenAsync() => _database = await TestDatabase.OpenAsync("g,k=a v=10i,s=\"x\" 1\ng,k=a s=\"y\" 2\ng,k=a v=0i 4\ng v=7i 3\n");

    [OneTimeTearDown]
    public async Task CloseAsync() => await _database.DisposeAsync();

    [TestCase("sum(x)", "9223372036854775807, 5, -6", "9223372036854775806i")]
    [TestCase("median(x)", "9223372036854775807, 9223372036854775805", "9.223372036854776E+18")]
    [TestCase("median(x), percentile_cont(x, 0.5), approx_percentile_cont(x, 1)", "-1, -4", "-2.5 -2.5 -1")]
    [TestCase("approx_percentile_cont(x, 0.3)", "0, 10", "3")]
    [TestCase("count(DISTINCT x), min(x), max(x), median(x)", $"0.0, -0.0, {NaN}, -{NaN}, -2.0", "3i -2 NaN 0")]
    [TestCase("var(x)", "1000000000000001, 1000000000000002, 1000000000000003", "1")]
    [TestCase("stddev(x), corr(x, i), regr_slope(i, x)", "0.1, 0.1, 0.1", "0 null null")]
    [TestCase("regr_slope(x, i), regr_intercept(x, i), regr_count(x, i), covar(x, i), covar_pop(x, i)", "1, NULL, 7", "3 1 2u 6 3")]
    [TestCase("regr_avgx(x, i), regr_avgy(x, i), regr_sxx(x, i), regr_syy(x, i), regr_sxy(x, i), round(regr_r2(x, i), 9)", "1, NULL, 7", "1 4 2 18 6 1")]
    [TestCase("bit_and(x), bit_or(x), bit_xor(x), bit_and(x) FILTER (WHERE x < 0)", "6, NULL, 3", "2i 7i 5i null")]
    [TestCase("string_agg(x, '-' ORDER BY i DESC), string_agg(DISTINCT x, '' ORDER BY x)", "'b', NULL, 'a', '', 'b'", "b--a-b ab")]
    [TestCase("last_value(x ORDER BY i), last_value(x ORDER BY i) IGNORE NULLS, max(NULL), sum(NULL)", "1, 2, NULL", "null 2i null null")]
    [TestCase("sum(x) OVER (ORDER BY i ROWS 1 PRECEDING)", $"1e300, 1, 2, {Infinity}, 3, 4", "1E+300, 1E+300, 3, Infinity, Infinity, 7")]
    [TestCase("var(x) OVER (ORDER BY i ROWS 1 PRECEDING)", $"{NaN}, 1, 3, 3", "null, NaN, 2, 0")]
    [TestCase("count(*) OVER (ORDER BY x RANGE BETWEEN 5 PRECEDING AND 5 FOLLOWING)", "-9223372036854775807, 9223372036854775807, NULL", "1i, 1i, 1i")]
    [TestCase("count(*) OVER (ORDER BY i ROWS BETWEEN 1 FOLLOWING AND 9223372036854775807 FOLLOWING)", "1, 1", "1i, 0i")]
    [TestCase(
        "sum(i + 1) OVER (ORDER BY x::timestamp RANGE INTERVAL '1 month' PRECEDING)",
        "'2026-02-28T12:00:00', '2026-03-30T23:00:00', '2026-03-31T01:00:00'",
        "1i, 2i, 6i")]
    [TestCase("lag(x, 2, -i) IGNORE NULLS OVER (ORDER BY i), lead(x, -1) OVER (ORDER BY i)", "5, NULL, 6, 7", "0i null, -1i 5i, -2i null, 5i 6i")]
    [TestCase("ntile(3) OVER (ORDER BY i), nth_value(x, 2) OVER (ORDER BY i)", "5, 6, 7, 8", "1i null, 1i 6i, 2i 6i, 3i 6i")]
    [TestCase("percent_rank() OVER (ORDER BY x), cume_dist() OVER (ORDER BY x)", "1, 1, 1, 2", "0 0.75, 0 0.75, 0 0.75, 1 1")]
    [TestCase("string_agg(x, '') OVER (ORDER BY i ROWS 1 PRECEDING), string_agg(x, '') OVER ()", "NULL, 'a', 'b'", "null ab, a ab, ab ab")]
    public void Select_EdgeValues_ReturnsExactResult(string items, string values, string expected) =>
        AssertResult($"SELECT {items} FROM (VALUES {string.Join(", ", values.Split(", ").Select((value, i) => $"({i}, {value})"))}) t(i, x)", expected);

    [TestCase("interpolate(max(v))", "null, 10, 6.666666666666667, 3.333333333333334, 0, null, null, null, 7, null")]
    [TestCase("locf(max(s))", "null, x, y, y, y, null, null, null, null, null")]
    [TestCase("count(*)", "0i, 1i, 1i, 0i, 1i, 0i, 0i, 0i, 1i, 0i")]
    public void GapFill_TwoGroups_FillsWithinEach(string item, string expected) => AssertResult(
        $"SELECT f FROM (SELECT date_bin_gapfill(INTERVAL '1 nanosecond', time) t, k, {item} f FROM g " +
        "WHERE time >= to_timestamp(0) AND time < to_timestamp(5) GROUP BY 1, 2) ORDER BY k, t",
        expected);

    [TestCase("sum(9223372036854775807 - v)", "overflow")]
    [TestCase("approx_percentile_cont(v, 95)", "from 0 to 1")]
    [TestCase("string_agg(s, k)", "constant")]
    [TestCase("lag(v, v) OVER ()", "constant")]
    [TestCase("ntile(0) OVER ()", "positive")]
    [TestCase("approx_distinct(v) OVER ()", "OVER")]
    public void Select_InvalidCall_SaysWhy(string item, string reason) =>
        Assert.That(() => _database.Query($"SELECT {item} FROM g"), Throws.InstanceOf<Model.Errors.TsdbException>().With.Message.Contains(reason));

    private void AssertResult(string query, string expected) =>
        Assert.That(TestDatabase.Modes.Select(mode => _database.Query(query, mode).ToString()), Is.All.EqualTo(expected));
}
