using System.Text.RegularExpressions;
using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;
using Tsdb.Sql.Tests.Oracle;
using Tsdb.Tables.Values;
using Tsdb.Testing.Samples;

namespace Tsdb.Sql.Tests;

/// <summary>Any text has a result or an error that is meant for its author.</summary>
public sealed partial class FuzzTests
{
    private static readonly int Count = TestSize.Of(quick: 2000, full: 100_000, "TSDB_SQL_MUTATIONS");
    private static readonly string[] Valid = [.. RecordedCases.All.Select(RecordedCases.QueryOf)];

    private static readonly string[] Fragments =
    [
        "(", ")", "'", "\"", "`", ",", ".", ";", "*", "-", "--", "/*", "*/", "::", "[", "]", "$", "\\", "%", "\0", "\n", "\ud800", "😀", "e", "0x", "1e999",
        "99999999999999999999", " NULL ", " NOT ", " AS ", " DISTINCT ", " OVER () ", " SELECT ", " UNION ", " ORDER BY 1 ", " GROUP BY ", " INTERVAL ",
    ];

    private static readonly string[] Operands =
    [
        "NULL", "true", "0", "1", "2", "(-1)", "0.5", "1e308", "'NaN'::double", "2147483648", "9223372036854775807", "(-9223372036854775808)",
        "18446744073709551615", "''", "'('", "'%'", "'\\'", "'😀'", "'day'", "'year'", "'Europe/Berlin'", "'9999-12-31'", "INTERVAL '1 hour'",
        "INTERVAL '-1 month'", "INTERVAL '0 days'", "INTERVAL '290 years'", "INTERVAL '100000 years'", "to_timestamp(9223372036854775807)",
        "to_timestamp(-9223372036854775807)", "time", "time", "time::date", "(time - now())", "tz(time, 'Asia/Tokyo')", "count(*)", "(SELECT NULL)",
        "selector_last(1, time)", "row_number() OVER ()",
    ];

    [GeneratedRegex(@"(?:INTERVAL )?'[^']*'|""[^""]*""|\b[a-z0-9_]+\b")]
    private static partial Regex NameOrLiteral { get; }

    private static string[] Functions => [.. SqlEngine.Functions.SelectMany(group => group.Names).Order(StringComparer.Ordinal)];

    [Test]
    public Task Query_WithChangedCharacters_AnswersOrFailsClearly() => CheckAsync(Mutations.Of(Valid, Fragments, TestSize.Seed, Count));

    [Test]
    public Task Query_WithAnotherOperandOrFunction_AnswersOrFailsClearly()
    {
        var random = new Random(TestSize.Seed);
        string[] functions = Functions;
        return CheckAsync(random.GetItems(Valid, Count).Select(query =>
        {
            MatchCollection tokens = NameOrLiteral.Matches(query);
            Match token = random.Pick<Match>(tokens);
            string rest = query[(token.Index + token.Length)..];
            string operand = random.Percent(70) ? random.Pick(Operands) : random.Pick<Match>(tokens).Value;
            return query[..token.Index] + (rest.StartsWith('(') ? random.Pick(functions) : operand) + rest;
        }));
    }

    [Test]
    public Task Query_WithAnyArguments_AnswersOrFailsClearly()
    {
        var random = new Random(TestSize.Seed);
        string Operand() => random.Percent(70) ? random.Pick(Operands) : random.Pick("text", "text", "count", "serial", "mask", "value", "type");
        string Expression(string function) => random.Next(12) switch
        {
            < 2 => $"{Operand()} {random.Pick("+", "-", "*", "/", "%", "&", ">>", "<<", "||", "=", "<", "~", "LIKE", "AND", "AT TIME ZONE")} {Operand()}",
            2 => $"{random.Pick("CAST", "TRY_CAST")}({Operand()} AS {random.Pick("INT", "DOUBLE", "TEXT", "BOOLEAN", "TIMESTAMP", "DATE", "INTERVAL")})::text",
            3 => $"max(count) OVER (ORDER BY {Operand()} {random.Pick("ROWS", "RANGE")} BETWEEN {Operand()} PRECEDING AND {Operand()} FOLLOWING)",
            _ => $"{function}({string.Join(", ", random.Several(random.Next(2), 3, Operand))}){(random.Percent(15) ? " OVER (ORDER BY time)" : "")}",
        };
        return CheckAsync(random.GetItems(Functions, Count).Select(function => $"SELECT {Expression(function)} FROM \"Device Log\""));
    }

    [Test]
    public Task Query_WithANullInEachPosition_AnswersOrFailsClearly() => CheckAsync(
        from function in Functions
        from arguments in (string[])["NULL", "NULL, ?", "?, NULL", "NULL, ?, ?", "?, NULL, ?", "?, ?, NULL"]
        from other in (string[])["'a'", "1"]
        select $"SELECT {function}({arguments.Replace("?", other, StringComparison.Ordinal)})");

    [TestCase("SELECT * FROM \"m?\"")]
    [TestCase("SELECT * FROM m WHERE h IN ('?', 'a')")]
    [TestCase("SELECT * FROM m WHERE h IN ($text, 'a')")]
    public async Task Query_WithAnUnpairedSurrogate_IsRefused(string query)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m,h=a f=1 1");
        SqlRequest request = TestDatabase.Request with { Values = _ => new BoundScalar(FieldValue.From("\udc00")) };

        Assert.That(() => test.Query(query.Replace('?', '\ud800'), request), Throws.TypeOf<QuerySyntaxException>().With.Message.Contains("surrogate"));
    }

    private static async Task CheckAsync(IEnumerable<string> queries)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            RecordedCases.Lines, options => options with { Query = new() { MaxBytesPerQuery = 16 << 20 } });
        var faults = new Dictionary<string, string>();
        (int tried, int answered) = (0, 0);
        foreach (string query in queries)
        {
            tried++;
            try
            {
                test.Query(query);
                answered++;
            }
            catch (Exception error)
            {
                if (error is not (QuerySyntaxException or StatementException or LimitExceededException))
                {
                    faults.TryAdd(string.Concat(error.StackTrace!.Split('\n').Take(3)), $"{query}\n{error}");
                }
            }
        }

        Assert.That(faults, Has.Count.Zero, $"TSDB_SEED={TestSize.Seed}\n{string.Join('\n', faults.Values)}");
        Assert.That(answered, Is.GreaterThan(tried / 50), "Too few queries were executed.");
    }
}
