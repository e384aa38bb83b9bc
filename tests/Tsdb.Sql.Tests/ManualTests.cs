using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Testing.Files;

namespace Tsdb.Sql.Tests;

/// <summary>Runs the examples of the manual, and compares the printed results. With <c>TSDB_RECORD=1</c>, it rewrites those.</summary>
public sealed partial class ManualTests
{
    private const string Range = "time >= '2026-03-29T10:00:00Z' AND time < '2026-03-29T10:04:00Z'";

    private const string Example = """
        t x=1,n=6i,s="a" 1774778400000000000
        t n=3i,s="b" 1774778460000000000
        t x=2,n=7i,s="b" 1774778520000000000
        t x=6,n=14i,s="c" 1774778580000000000
        """;

    [Test]
    public async Task Recipes_OnTheSample_HaveThePrintedResults()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "data-samples", "sql-recipes.lp")));

        AssertCurrent("sql.md", page =>
        {
            Assert.That(Recipe().Count(page), Is.GreaterThan(4));
            return Recipe().Replace(page, recipe => $"```sql\n{recipe.Groups[1].Value}```\n\n{TableOf(test, recipe.Groups[1].Value)}");
        });
    }

    [Test]
    public void Reference_DescribesEachFunctionOnce() => Assert.That(
        FunctionReference.Read().SelectMany(function => function.Names), Is.EquivalentTo(SqlEngine.Functions.SelectMany(kind => kind.Names).Distinct()));

    [Test]
    public async Task Reference_InTheManual_HasTheResultsOfItsExamples()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Example);
        ILookup<string, FunctionText> byKind =
            FunctionReference.Read().ToLookup(own => SqlEngine.Functions.First(kind => kind.Names.Contains(own.Names[0])).Kind);
        var text = new StringBuilder(TableOf(test, "SELECT time, n, s, x FROM t ORDER BY time"));
        foreach (IGrouping<string, FunctionText> kind in byKind)
        {
            text.Append(CultureInfo.InvariantCulture, $"\n## {kind.Key}\n\n| Function | Returns | Example | Result |\n| --- | --- | --- | --- |\n");
            text.AppendJoin("", kind.Select(function => RowOf(test, kind.Key, function)));
        }

        AssertCurrent("sql-functions.md", page => $"{page[..page.IndexOf("-->", StringComparison.Ordinal)]}-->\n\n{text}");
    }

    [GeneratedRegex(@"```sql\n([^`]*)```\n\n(\|.*\n)*")]
    private static partial Regex Recipe();

    private static void AssertCurrent(string name, Func<string, string> generate)
    {
        string path = Path.Combine(RepositoryPaths.Root, "docs", "using", name);
        string page = File.ReadAllText(path).ReplaceLineEndings("\n");
        string generated = generate(page);
        if (Environment.GetEnvironmentVariable("TSDB_RECORD") is "1")
        {
            File.WriteAllText(path, page = generated);
        }

        Assert.That(page, Is.EqualTo(generated), "Run this test with TSDB_RECORD=1.");
    }

    private static string RowOf(TestDatabase test, string kind, FunctionText function)
    {
        string rest = kind switch
        {
            _ when function.Example.Contains("_gapfill", StringComparison.Ordinal) => $"FROM t WHERE {Range} GROUP BY 1 ORDER BY 1",
            "Aggregate" => "FROM t",
            "Window" => "FROM t ORDER BY time",
            _ => "",
        };
        IEnumerable<string> rows =
            Read(test, $"SELECT {function.Example} {rest}").Skip(1).Select(row => string.Join(' ', kind == "Gap filling" ? row[1..] : row));
        string aliases = string.Concat(function.Names.Skip(1).Select(alias => $", `{alias}`"));
        return $"| `{function.Names[0]}({function.Parameters})`{aliases} | *{function.Result}*. {function.Summary} | `{function.Example}` "
            + $"| {string.Join(", ", rows)} |\n";
    }

    private static string TableOf(TestDatabase test, string query)
    {
        List<string[]> rows = Read(test, query);
        rows.Insert(1, [.. rows[0].Select(_ => "---")]);
        return string.Concat(rows.Select(row => $"| {string.Join(" | ", row)} |\n"));
    }

    // The header comes first.
    private static List<string[]> Read(TestDatabase test, string query)
    {
        using SqlCursor cursor = test.Database.Open.Sql.Open(query, TestDatabase.Request, CancellationToken.None);
        List<string[]> rows = [[.. cursor.Columns.Select(column => column.Name)]];
        while (cursor.MoveNext())
        {
            rows.AddRange(Enumerable.Range(0, cursor.Current.Count).Select(row => cursor.Columns.Select((column, i) => CellOf(column, i, row)).ToArray()));
        }

        Assert.That(cursor.Warnings, Is.Empty, query);
        return rows;

        string CellOf(SqlColumn column, int i, int row) => column.Type.Kind switch
        {
            _ when cursor.Current.Columns[i].IsNull(row) => "NULL",
            SqlKind.Timestamp => TimeText.Timestamp(cursor.Current.Columns[i].Bits[row], column.Type.Zone),
            SqlKind.Date => TimeText.Date(cursor.Current.Columns[i].Bits[row]),
            _ => cursor.Current.Columns[i][row].ToString(),
        };
    }
}
