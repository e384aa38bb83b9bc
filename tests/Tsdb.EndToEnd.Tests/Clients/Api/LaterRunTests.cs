using Tsdb.Client;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;
using Row = System.Collections.Generic.Dictionary<string, object?>;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>A later run of a program changes no row of an earlier one, unless its type or its call says so.</summary>
[TestFixture("embedded", true)]
[TestFixture("embedded", false)]
[TestFixture("client", true)]
[TestFixture("client", false)]
public sealed class LaterRunTests(string implementation, bool writesSingly)
{
    private const string Symbol = "a b,c=d\\e";

    private static readonly DateTimeOffset Time = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private InMemoryFileSystem _files = null!;

    private static string Database => $"later{TestContext.CurrentContext.Test.ID}";

    [SetUp]
    public void CreateDisk() => _files = new InMemoryFileSystem();

    [Test]
    public async Task DifferentRecord_IsRejected([Values(0, 9, -400, 5000)] int days, [Values(0, 1, 2, 3)] int changedField)
    {
        var first = new Trade(Symbol, Time.AddDays(days), 1.5, long.MaxValue, "\"x\"\n\\", true);
        Trade[] changed = [first with { Price = 2 }, first with { Count = long.MaxValue - 1 }, first with { Note = "" }, first with { IsBuy = false }];
        await RunAsync(first);

        TsdbException error = (await Assert.CatchAsync<TsdbException>(() => RunAsync(first with { Time = Time.AddDays(10) }, changed[changedField])))!;

        Assert.That(error.ErrorCode, Is.EqualTo(TsdbErrorCode.DuplicateRecord));
        Assert.That(await ReadAsync<Trade>(), Is.EquivalentTo([first, first with { Time = Time.AddDays(10) }]));
    }

    [Test]
    public async Task SameRecords_InAnyOrderAndBesideNewOnes_AreAccepted([Values] bool descends)
    {
        Trade[] trades = [.. Enumerable.Range(0, 600).Select(i => new Trade(i % 3 == 0 ? "" : $"{Symbol}{i % 3}", Time.AddHours(i / 3), i, i, "\"", true))];
        await RunAsync([.. trades.Where((_, i) => i % 7 != 0)]);
        Trade[] ordered = descends ? [.. trades.Reverse()] : trades;

        await RunAsync(ordered);
        await Assert.CatchAsync<TsdbException>(() => RunAsync([.. ordered[..500], ordered[500] with { Price = -1 }]));

        Assert.That((await ReadAsync<Trade>()).OrderBy(trade => trade.Price), Is.EqualTo(trades));
    }

    [Test]
    public async Task KeptRecords_OfSeveralRuns_AreAllStored()
    {
        Expense[] second = [new(Time, "tea"), new(Time, "tea"), new(Time, "cake")];
        await RunAsync(new Expense(Time, "rent"), new Expense(Time, "bus"));
        await RunAsync(second);
        await RunAsync(second);
        await RunAsync(new Expense(Time, "book"));

        Assert.That(await ReadAsync<Expense>(), Is.EquivalentTo([new(Time, "rent"), new(Time, "bus"), new Expense(Time, "book"), .. second, .. second]));
    }

    [Test]
    public async Task Correction_WithOverwriteOrAfterADeletion_IsStored()
    {
        var first = new Trade("a", Time, 1, 1, null, true);
        await RunAsync(first, first with { Time = Time.AddHours(1) }, first with { Time = Time.AddHours(2) });

        await using (ITsdb db = await OpenAsync())
        {
            await WriteAsync(db, first);
            Trade corrected = first with { Time = Time.AddHours(1), Price = 2 };
            await db.WriteRecordsAsync([corrected], new() { Database = Database, Duplicates = TsdbDuplicates.Overwrite });
            await db.DeleteRecordsAsync<Trade>(new() { Database = Database, Start = Time.AddHours(2) });
            await WriteAsync(db, first with { Time = Time.AddHours(2), Price = 3 });
        }

        Assert.That((await ReadAsync<Trade>()).Select(trade => trade.Price), Is.EqualTo([1, 2, 3]));
    }

    [Test]
    public async Task Dictionary_AddsFieldsButChangesNone()
    {
        await WriteRowAsync("a", 1);
        await WriteRowAsync("b", 2);
        await WriteRowAsync("a", 1.0);

        await Assert.CatchAsync<TsdbException>(() => WriteRowAsync("a", 3));

        await using ITsdb db = await OpenAsync();
        TsdbTableResult sum = await db.QuerySqlAsync("SELECT a + b FROM row", database: Database);
        Assert.That(sum.Tables.Single().Rows.Single(), Is.EqualTo([3.0]));

        async Task WriteRowAsync(string name, object value)
        {
            await using ITsdb writer = await OpenAsync();
            (Row row, TsdbWriteOptions options) = (new() { ["time"] = Time, [name] = value }, new() { Database = Database, Measurement = "row" });
            if (writesSingly)
            {
                writer.WriteRow(row, options);
            }
            else
            {
                await writer.WriteRecordsAsync([row], options);
            }
        }
    }

    private async Task<ITsdb> OpenAsync() => implementation == "client"
        ? new TsdbClient(SharedServer.Address)
        : await TimeSeriesDatabase.OpenAsync("data", new() { FileSystem = _files });

    private async Task RunAsync<T>(params T[] records)
    {
        await using ITsdb db = await OpenAsync();
        await WriteAsync(db, records);
    }

    private async Task WriteAsync<T>(ITsdb db, params T[] records)
    {
        Array.ForEach(writesSingly ? records : [], record => db.WriteRecord(record, Database));
        await db.WriteRecordsAsync(writesSingly ? [] : records, new() { Database = Database });
    }

    private async Task<List<T>> ReadAsync<T>()
    {
        await using ITsdb db = await OpenAsync();
        return await db.ReadRecordsAsync<T>(new() { Database = Database }).ToListAsync();
    }

    internal sealed record Trade([property: TsdbTag] string Symbol, DateTimeOffset Time, double Price, long Count, string? Note, bool IsBuy);

    [TsdbDuplicates(TsdbDuplicates.Keep)]
    internal sealed record Expense(DateTimeOffset Time, string Item);
}
