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

    [Test]
    public async Task Write_AfterAPartlyRejectedBatch_MayReplaceOnlyTheRejectedRecord([Values] bool isBatch)
    {
        var options = new TsdbWriteOptions { Database = Database, Measurement = "note" };
        Note[] notes = [new(Time, "earlier"), new(Time.AddSeconds(1), "three\nshort\nlines"), new(Time.AddSeconds(2), "good"), new(Time.AddSeconds(3), "last")];
        Row invalid = RowOf(notes[2] with { Text = "bad" });
        invalid[new string('k', 70_000)] = 1;
        await WriteRowsAsync(RowOf(notes[0]));
        await Assert.ThatAsync(() => WriteRowsAsync(RowOf(notes[1]), invalid, RowOf(notes[3])), Throws.InstanceOf<TsdbException>());

        foreach (Note stored in isBatch ? [notes[0], notes[1], notes[3]] : notes[..2])
        {
            Assert.That(() => Db.WriteRecord(stored with { Text = "other" }, Database), Throws.TypeOf<TsdbRecordException>(), stored.Text);
        }

        await WriteRowsAsync(RowOf(notes[2]), RowOf(notes[3]));
        Assert.That(await ReadAllAsync<Note>(), Is.EqualTo(notes));

        static Row RowOf(Note note) => new() { ["time"] = note.Time, ["text"] = note.Text };

        async Task WriteRowsAsync(params Row[] rows)
        {
            if (isBatch)
            {
                await Db.WriteRecordsAsync(rows, options);
                return;
            }

            Array.ForEach(rows, row => Db.WriteRow(row, options));
            await Db.SyncAsync();
        }
    }

    [Test]
    public async Task WriteRecords_RecordsAfterARejectedBatch_MayBeChanged()
    {
        var options = new TsdbWriteOptions { Database = Database };
        Note[] notes = [.. Enumerable.Range(0, 3).Select(i => new Note(Time.AddSeconds(i), "short"))];
        await Assert.ThatAsync(
            () => Db.WriteRecordsAsync(notes.Select(note => note with { Text = new string('n', 2_000_000) }), options), Throws.InstanceOf<TsdbException>());

        await Db.WriteRecordsAsync(notes, options);

        Assert.That(await ReadAllAsync<Note>(), Is.EqualTo(notes));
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

        Assert.That(() => Db.WriteRow(new Row { ["time"] = Time, ["temp"] = 22, ["wind"] = 1 }, options), Throws.TypeOf<TsdbRecordException>());
        Assert.That(await ReadAllAsync<Air>(), Is.EqualTo([new Air(Time, 21, 40, 5)]));
    }

    [Test]
    public void WriteRow_FieldThatOutlastedAnOverwrite_IsNotReplaced()
    {
        var options = new TsdbWriteOptions { Database = Database, Measurement = "air" };
        var overwrite = new TsdbWriteOptions { Database = Database, Measurement = "air", Duplicates = TsdbDuplicates.Overwrite };
        Db.WriteRow(new Row { ["time"] = Time.AddDays(-1), ["temp"] = 22 }, options);
        Db.WriteRow(new Row { ["time"] = Time, ["temp"] = 21, ["hum"] = 40 }, options);
        Db.WriteRow(new Row { ["time"] = Time, ["temp"] = 22 }, overwrite);
        Db.WriteRow(new Row { ["time"] = Time, ["temp"] = 22 }, options);

        Assert.That(() => Db.WriteRow(new Row { ["time"] = Time, ["hum"] = 50 }, options), Throws.TypeOf<TsdbRecordException>());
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

    internal sealed record Air(DateTimeOffset Time, int Temp, int Hum, int Co2);

    internal sealed record Note(DateTimeOffset Time, string Text);

    [TsdbDuplicates(TsdbDuplicates.Keep)]
    internal sealed record KeptClick(DateTimeOffset Time, int Number);

    [TsdbDuplicates(TsdbDuplicates.Overwrite)]
    internal sealed record Forecast(DateTimeOffset Time, double Celsius);
}
