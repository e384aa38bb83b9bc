using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Query;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

public sealed class GuestMemoryTests
{
    [TestCase(384, 1, 96, 64, 192)]
    [TestCase(384, 2, 48, 32, 288)]
    [TestCase(16_384, 1, 4096, 2048, 8192)]
    [TestCase(16_384, 2, 2048, 1024, 12_288)]
    public void MemoryBudget_ServerOrGuest_DividesTheMemory(long mebibytes, int divisor, long queries, long requests, long heap)
    {
        var budget = new MemoryBudget(mebibytes << 20, divisor);
        Assert.That((budget.QueryBytes >> 20, budget.RequestBytes >> 20, budget.NewSeriesHeapBytes >> 20), Is.EqualTo((queries, requests, heap)));
    }

    [TestCase(0, 48)]
    [TestCase(16, 96)]
    [TestCase(128, 288)]
    [TestCase(4096, 4096)]
    public void MemoryBudget_LimitPerQuery_FitsTheTotal(long perQuery, long total) =>
        Assert.That(new MemoryBudget(384 << 20, 2).QueryBytesFor(perQuery << 20) >> 20, Is.EqualTo(total));

    [Test]
    public void QueryOptions_LimitPerQuery_RaisesOnlyTheDefaultTotal()
    {
        var own = new QueryMemory(1 << 20);
        Assert.That(new QueryEngineOptions { MaxBytesPerQuery = long.MaxValue }.Memory.MaxBytes, Is.EqualTo(long.MaxValue));
        Assert.That(new QueryEngineOptions { Memory = own, MaxBytesPerQuery = long.MaxValue }.Memory, Is.SameAs(own));
        Assert.That(new QueryEngineOptions { MaxBytesPerQuery = long.MaxValue, Memory = own }.Memory, Is.SameAs(own));
    }

    [Test]
    public async Task CommonApi_ResultFitsButItsCopyDoesNot_IsRejectedAndReleased()
    {
        var memory = new QueryMemory(4 << 20);
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(
            "data", new() { FileSystem = new InMemoryFileSystem(), Query = new() { Memory = memory } });
        db.WriteLineProtocol(System.Text.Encoding.UTF8.GetBytes(string.Join('\n', Enumerable.Range(1, 40_000).Select(i => $"m value={i} {i}"))));
        const string PromQl = "vector(1)[100s:1ms]", InfluxQl = "SELECT value FROM m";

        (await db.QueryAsync(PromQl, DateTimeOffset.UnixEpoch)).Dispose();
        using (var result = await db.QueryInfluxQLAsync(InfluxQl))
        {
            Assert.That(result.Statements[0].Series[0].RowCount, Is.EqualTo(40_000));
        }

        await Assert.ThatAsync(() => ((ITsdb)db).QueryAsync(PromQl), Throws.InstanceOf<TsdbException>().With.Message.Contain("setting Memory"));
        await Assert.ThatAsync(() => ((ITsdb)db).QueryInfluxQLAsync(InfluxQl), Throws.InstanceOf<TsdbException>().With.Message.Contain("setting Memory"));
        Assert.That(memory.HeldBytes, Is.Zero);
    }
}
