namespace Tsdb.InfluxQL.Tests;

public sealed class ManyTablesTests
{
    [TestCase(false)]
    [TestCase(true)]
    public async Task ShowTagKeys_EachTableWithItsOwn_CostsOnlyThoseOfOneTable(bool isCompacted)
    {
        const string Query = "SHOW TAG KEYS FROM t1 WHERE time < 15s";
        const string Table = "t1,site=north,unit1=a v=1 10\nt1,late=a v=1 20\nt1,gone=a v=1 10\n";
        await using TestDatabase test =
            await TestDatabase.OpenAsync(Table + string.Concat(Enumerable.Range(2, 4000).Select(i => $"t{i},site=north,unit{i}=a v=1 10\n")));
        await test.RunAsync("DELETE FROM t1 WHERE gone = 'a'");
        if (isCompacted)
        {
            await test.Database.CompactAsync(CancellationToken.None);
        }

        Assert.That(await test.RunAsync(Query), Is.EqualTo("t1: site, unit1"));

        InfluxEngine engine = test.Database.Open.InfluxQL;
        InfluxScript script = engine.Parse(Query, values: null);
        long before = GC.GetAllocatedBytesForCurrentThread();
        using InfluxResult result = engine.Execute(script, new InfluxQueryParameters { Database = "d" }, CancellationToken.None);
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(60_000));
    }
}
