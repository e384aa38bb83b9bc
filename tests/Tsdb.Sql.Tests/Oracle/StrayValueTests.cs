using Tsdb.Model.Errors;
using Tsdb.Testing.Samples;

namespace Tsdb.Sql.Tests.Oracle;

/// <summary>One row with other types makes no query fail that has worked.</summary>
public sealed class StrayValueTests
{
    [TestCase("f=\"unavailable\",g=\"unavailable\",n=\"unavailable\",m=\"unavailable\",u=\"unavailable\",b=\"unavailable\"")]
    [TestCase("s=0")]
    [TestCase("s=true,b=2i")]
    [TestCase("host=\"a\",region=1")]
    public async Task RandomQueries_AfterAStrayRow_StillRun(string fields)
    {
        var random = new Random(TestSize.Seed);
        var data = new RandomData(random);
        await using TestDatabase test = await TestDatabase.OpenAsync();
        await data.LoadAsync(test);
        var drawing = new RandomQueries(random, data);
        string[] queries = [.. Enumerable.Range(0, TestSize.Of(quick: 150, full: 5000, "TSDB_SQL_QUERIES")).Select(_ => Grammar.ForUs(drawing.Next().Text))];
        long timeNs = Answer.Timestamp.Of(data.Time(40, 60).AddSeconds(1)).Ns;

        await test.WriteAsync(string.Join('\n', RandomData.Tables.Select(table => $"{table.Text} {FieldsOf(table)} {timeNs}")));

        string[] faults = [.. queries.Select(FaultOf).OfType<string>().OrderBy(fault => fault.Length)];
        Assert.That(faults, Has.Length.Zero, string.Join('\n', faults.Take(30)));

        // A new column would change what * selects.
        string FieldsOf(Relation table) => string.Join(',', fields.Split(',').Where(field => table.Columns.Any(own => own.Text == field.Split('=')[0])));

        string? FaultOf(string query)
        {
            try
            {
                test.Query(query);
                return null;
            }
            catch (Exception error)
            {
                return $"{(error is TsdbException ? error.Message : string.Join('\n', $"{error}".Split('\n').Take(4)))}\n    {query}";
            }
        }
    }
}
