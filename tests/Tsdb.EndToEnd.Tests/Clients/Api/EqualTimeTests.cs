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

        TsdbRecordException error = (await Assert.ThrowsAsync<TsdbRecordException>(() => WriteAsync(second, 2)))!;

        Assert.That(error.ErrorCode, Is.EqualTo(TsdbErrorCode.DuplicateRecord));
        Assert.That(error.Message, Does.Contain("click at 2026-01-01").And.Contain("Keep").And.Contain("Overwrite"));
        Assert.That(await ReadAllAsync<Click>(), Is.EqualTo([new Click(Time, 1)]));
    }

    [Test]
    public void WriteRecord_AfterManyOtherSeriesAndTimes_IsStillCompared()
    {
        for (int i = 0; i < 20_000; i++)
        {
            Db.WriteRecord(new Trade($"s{i % 2000}", Time.AddSeconds(i), i), Database);
        }

        Db.WriteRecord(new Trade("s0", Time, -1), $"{Database}other");
        Assert.That(() => Db.WriteRecord(new Trade("s0", Time, -1), Database), Throws.TypeOf<TsdbRecordException>());
    }

    [Test]
    public async Task WriteRecord_FromManyThreads_StoresAsManyAsItAccepts()
    {
        int accepted = 0;
        Parallel.For(0, 2000, number =>
        {
            try
            {
                Db.WriteRecord(new Click(Time.AddTicks(number % 500), number), Database);
                Interlocked.Increment(ref accepted);
            }
            catch (TsdbRecordException error) when (error.ErrorCode == TsdbErrorCode.DuplicateRecord)
            {
                // Another thread had that time first.
            }
        });

        Assert.That((accepted, (await ReadAllAsync<Click>()).Count), Is.EqualTo((500, 500)));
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
    public async Task WriteRecords_KeptEventsRepeatedAfterFailures_StoresEachOnce()
    {
        KeptClick one = new(Time, 1), two = new(Time, 2);
        var options = new TsdbWriteOptions { Database = Database };
        await Db.WriteRecordsAsync([one], options);
        await Assert.ThatAsync(() => Db.WriteRecordsAsync([one, two, null!], options), Throws.ArgumentException);
        await Db.WriteRecordsAsync([two], options); // no repetition, since it starts otherwise
        await Assert.ThatAsync(() => Db.WriteRecordsAsync([one, two, one, null!], options), Throws.ArgumentException);

        await Db.WriteRecordsAsync([one, two, one, two], options);
        await Db.WriteRecordsAsync([one], options);

        Assert.That((await ReadAllAsync<KeptClick>()).Select(click => click.Number), Is.EqualTo([1, 1, 2, 2, 1, 2, 1]));
    }

    [Test]
    public async Task Write_AfterDeletionsOfOtherData_IsStillCompared()
    {
        await WriteAsync(Call.Batch, 1);
        await Db.WriteRecordsAsync([new Trade("a", Time, 1)], new() { Database = Database });

        await Db.DeleteRecordsAsync<Trade>(new() { Database = Database });
        await Db.DeleteAsync($"clicks{{db=\"{Database}\"}}");
        await Db.DeleteAsync($"{{db=\"{Database}\"}}", end: Time.AddDays(-1));

        await Assert.ThatAsync(() => WriteAsync(Call.Record, 2), Throws.TypeOf<TsdbRecordException>());
        await Db.DeleteAsync($"click_number{{db=\"{Database}\"}}", Time, Time);
        await WriteAsync(Call.Record, 3);
        Assert.That(await ReadAllAsync<Click>(), Is.EqualTo([new Click(Time, 3)]));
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

        await Assert.ThatAsync(() => WriteAsync(Call.Record, 3), Throws.TypeOf<TsdbRecordException>());
        Assert.That(await ReadAllAsync<Click>(), Is.EqualTo([new Click(Time, 2)]));
        Assert.That(StandardError, Is.Empty);
    }

    [Test]
    public async Task Write_CorrectionOfARejectedRecord_IsStored([Values] bool isBatch)
    {
        await Assert.ThatAsync(() => WriteNoteAsync(new string('n', 2_000_000)), Throws.InstanceOf<TsdbException>());

        await WriteNoteAsync("short");

        Assert.That(await ReadAllAsync<Note>(), Is.EqualTo([new Note(Time, "short")]));

        async Task WriteNoteAsync(string text)
        {
            if (isBatch)
            {
                await Db.WriteRecordsAsync([new Note(Time, text)], new() { Database = Database });
                return;
            }

            Db.WriteRecord(new Note(Time, text), Database);
            await Db.SyncAsync();
        }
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
    }

    internal sealed record Click(DateTimeOffset Time, int Number);

    internal sealed record Trade([property: TsdbTag] string Symbol, DateTimeOffset Time, double Price);

    internal sealed record Note(DateTimeOffset Time, string Text);

    [TsdbDuplicates(TsdbDuplicates.Keep)]
    internal sealed record KeptClick(DateTimeOffset Time, int Number);

    [TsdbDuplicates(TsdbDuplicates.Overwrite)]
    internal sealed record Forecast(DateTimeOffset Time, double Celsius);
}
