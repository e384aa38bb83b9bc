using Tsdb.Model.Errors;
using Row = System.Collections.Generic.Dictionary<string, object?>;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>A record replaces another only if its type or its call says so.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class EqualTimeTests(string implementation) : LoggedDatabaseFixture(implementation)
{
    public enum Call
    {
        Record,
        Batch,
        Row,
    }

    [Test]
    public async Task Write_DifferentRecordAtATakenTime_IsRejected([Values] Call first, [Values] Call second)
    {
        await WriteAsync(first, 1);
        await WriteAsync(second, 1); // a repetition loses nothing

        TsdbException error = (await Assert.CatchAsync<TsdbException>(() => WriteAsync(second, 2)))!;

        Assert.That(error is TsdbRecordException ? error : error.InnerException, Is.TypeOf<TsdbRecordException>());
        Assert.That(error.ErrorCode, Is.EqualTo(TsdbErrorCode.DuplicateRecord));
        Assert.That(error.Message, Does.Contain("click at 2026-01-01").And.Contain("Keep").And.Contain("Overwrite"));
        Assert.That(await ReadAllAsync<Click>(), Is.EqualTo([new Click(Time, 1)]));
    }

    [Test]
    public async Task WriteRecords_FromManyThreads_StoresAsManyAsItAccepts()
    {
        int accepted = 0;
        await Parallel.ForAsync(0, 400, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (number, stop) =>
        {
            try
            {
                await Db.WriteRecordsAsync([new Click(Time.AddTicks(number / 8), number)], new() { Database = Database }, stop);
                Interlocked.Increment(ref accepted);
            }
            catch (TsdbRecordException error) when (error.ErrorCode == TsdbErrorCode.DuplicateRecord)
            {
                // Another thread had that time first.
            }
        });

        Assert.That((accepted, (await ReadAllAsync<Click>()).Count), Is.EqualTo((50, 50)));
    }

    [Test]
    public async Task WriteRecords_WithADuplicate_NamesItsIndexAndWritesTheOthers()
    {
        Note[] notes = [new(Time, "two\nlines"), new(Time.AddSeconds(1), "b"), new(Time, "c"), new(Time.AddSeconds(2), "d")];

        TsdbRecordException error = (await Assert.ThrowsAsync<TsdbRecordException>(() => Db.WriteRecordsAsync(notes, new() { Database = Database })))!;

        Assert.That(error.Message, Does.StartWith("The record at index 2 was rejected, and the others up to index 3 were written."));
        Assert.That(await ReadAllAsync<Note>(), Is.EqualTo([notes[0], notes[1], notes[3]]));
    }

    [Test]
    public async Task Write_EventsWithDifferentFields_AreRowsOfTheirOwn()
    {
        Sparse[] events = [new(Time, 1, null), new(Time, null, "b"), new(Time, 1, "b"), new(Time, null, "b")];

        await Db.WriteRecordsAsync(events[..2], new() { Database = Database });
        Array.ForEach(events[2..], one => Db.WriteRecord(one, Database));

        Assert.That(await ReadAllAsync<Sparse>(), Is.EqualTo(events));
    }

    [Test]
    public async Task Write_FieldThatAStoredRowHasAsATag_IsRefused()
    {
        var options = new TsdbWriteOptions { Database = Database, Duplicates = TsdbDuplicates.Overwrite };
        await Db.WriteRecordsAsync([new HeatBefore("a", "1.0", Time, 9999)], options);
        await Db.WriteRecordsAsync(
            [new Heat("a", "2.0", Time.AddDays(1), 7), new Heat("a", "2.0", Time.AddDays(-1), 7), new Heat("b", "2.0", Time, 7)], options);

        TsdbException error = (await Assert.CatchAsync<TsdbException>(() => Db.WriteRecordsAsync([new Heat("a", "1.0", Time, 5)], options)))!;

        Assert.That(error.Message, Does.Contain("its field firmware is a tag of a stored row"));
        Assert.That(await ReadAllAsync<Heat>(), Has.Count.EqualTo(4));
    }

    [Test]
    public async Task Write_TypeThatKeepsDuplicates_StoresAllRecordsOfAllCalls()
    {
        KeptClick[] clicks = [.. Enumerable.Range(0, 100).Select(i => new KeptClick(Time.AddTicks(i / 10), i))];

        Array.ForEach(clicks[..45], click => Db.WriteRecord<object>(click, Database));
        await Db.WriteRecordsAsync(clicks[45..75], new() { Database = Database });
        await Db.WriteRecordsAsync(clicks[75..], new() { Database = Database });

        Assert.That(await ReadAllAsync<KeptClick>(), Is.EqualTo(clicks));
    }

    [TestCase(3, 1)]
    [TestCase(2000, 100)]
    public async Task WriteRecords_EqualEventsInSeveralCalls_KeepsAll(int count, int callSize)
    {
        KeptClick[] clicks = [.. Enumerable.Range(0, count).Select(i => new KeptClick(Time.AddMinutes(i / 37), i / 3 % 5))];

        foreach (KeptClick[] some in clicks.Chunk(callSize))
        {
            await Db.WriteRecordsAsync(some, new() { Database = Database });
        }

        Assert.That(await ReadAllAsync<KeptClick>(), Is.EqualTo(clicks));
    }

    [Test]
    public async Task Write_TypeThatOverwrites_CorrectsItsRow()
    {
        Db.WriteRecord(new Forecast(Time, 1), Database);
        Db.WriteRecord(new Forecast(Time, 2), Database);
        await Db.WriteRecordsAsync([new Forecast(Time, 3)], new() { Database = Database });

        Assert.That(await ReadAllAsync<Forecast>(), Is.EqualTo([new Forecast(Time, 3)]));
    }

    [TestCase(null)]
    [TestCase("delete from click")]
    [TestCase("DROP MEASUREMENT click")]
    public async Task Write_AfterADeletion_MayTakeTheTimeOnce(string? statement)
    {
        await WriteAsync(Call.Batch, 1);
        await (statement is null ? Db.DeleteRecordsAsync<Click>(new() { Database = Database }) : Db.QueryInfluxQLAsync(statement, null, Database));

        await WriteAsync(Call.Record, 2);

        await Assert.ThatAsync(() => WriteAsync(Call.Batch, 3), Throws.TypeOf<TsdbRecordException>());
        Assert.That(await ReadAllAsync<Click>(), Is.EqualTo([new Click(Time, 2)]));
    }

    [Test]
    public async Task WriteRows_ThatOnlyAddFields_AreMerged([Values] bool isBatch)
    {
        var options = new TsdbWriteOptions { Database = Database, Measurement = "air" };
        Row[] rows = [new() { ["time"] = Time, ["temp"] = 21 }, new() { ["time"] = Time, ["hum"] = 40 }, new() { ["time"] = Time, ["hum"] = 40, ["co2"] = 5 }];
        for (int repetition = 0; repetition < 2; repetition++)
        {
            if (isBatch)
            {
                await Db.WriteRecordsAsync(rows, options);
            }
            else
            {
                Array.ForEach(rows, row => Db.WriteRow(row, options));
            }
        }

        Row changed = new() { ["time"] = Time, ["temp"] = 22, ["wind"] = 1 };
        await Assert.ThatAsync(() => Db.WriteRecordsAsync([changed], options), Throws.TypeOf<TsdbRecordException>());
        Assert.That(await ReadAllAsync<Air>(), Is.EqualTo([new Air(Time, 21, 40, 5)]));
    }

    [Test]
    public async Task WriteRow_FieldThatOutlastedAnOverwrite_IsNotReplaced()
    {
        var options = new TsdbWriteOptions { Database = Database, Measurement = "air" };
        var overwrite = new TsdbWriteOptions { Database = Database, Measurement = "air", Duplicates = TsdbDuplicates.Overwrite };
        Db.WriteRow(new Row { ["time"] = Time.AddDays(-1), ["temp"] = 22 }, options);
        Db.WriteRow(new Row { ["time"] = Time, ["temp"] = 21, ["hum"] = 40 }, options);
        Db.WriteRow(new Row { ["time"] = Time, ["temp"] = 22 }, overwrite);
        Db.WriteRow(new Row { ["time"] = Time, ["temp"] = 22 }, options);

        await Assert.ThatAsync(() => Db.WriteRecordsAsync([new Row { ["time"] = Time, ["hum"] = 50 }], options), Throws.TypeOf<TsdbRecordException>());
    }

    private async Task WriteAsync(Call call, int number)
    {
        switch (call)
        {
            case Call.Record:
                Db.WriteRecord(new Click(Time, number), Database);
                break;
            case Call.Batch:
                await Db.WriteRecordsAsync([new Click(Time, number)], new() { Database = Database });
                break;
            default:
                Db.WriteRow(new Row { ["time"] = Time, ["number"] = number }, new() { Database = Database, Measurement = "click" });
                break;
        }

        await Db.SyncAsync(); // a client reports a single record there
    }

    internal sealed record Click(DateTimeOffset Time, int Number);

    [TsdbMeasurement("heat")]
    internal sealed record HeatBefore([property: TsdbTag] string Meter, [property: TsdbTag] string Firmware, DateTimeOffset Time, double Watts);

    internal sealed record Heat([property: TsdbTag] string Meter, string Firmware, DateTimeOffset Time, double Watts);

    [TsdbDuplicates(TsdbDuplicates.Keep)]
    internal sealed record Sparse(DateTimeOffset Time, int? Number, string? Text);

    internal sealed record Air(DateTimeOffset Time, int Temp, int Hum, int Co2);

    internal sealed record Note(DateTimeOffset Time, string Text);

    [TsdbDuplicates(TsdbDuplicates.Keep)]
    internal sealed record KeptClick(DateTimeOffset Time, int Number);

    [TsdbDuplicates(TsdbDuplicates.Overwrite)]
    internal sealed record Forecast(DateTimeOffset Time, double Celsius);
}
