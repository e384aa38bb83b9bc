using Tsdb.Query;

namespace Tsdb.Sql.Tests;

/// <summary>A query of a wide table reads few of the fields that it does not name, and still has every row.</summary>
public sealed class WideTableTests
{
    private static readonly string Fields = string.Join(',', Enumerable.Range(0, 40).Select(field => $"f{field}={field}{(field % 2 == 1 ? "i" : "")}"));
    private static readonly string Lines = string.Concat(Enumerable.Range(1, 6).Select(row => $"m,id=d{row % 2} {Fields} {10 * row}\n"));

    [TestCase("SELECT count(*) FROM m", "6i")]
    [TestCase("SELECT id, max(f7) FROM m GROUP BY 1 ORDER BY 1", "d0 7i, d1 7i")]
    [TestCase("SELECT f6 FROM m WHERE id = 'd1'", "6, 6, 6")]
    public async Task Query_FieldsWrittenTogether_ReadsOneMore(string query, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);
        await test.Database.CompactAsync(CancellationToken.None);
        var progress = new QueryProgress();

        Assert.That(test.Query(query, TestDatabase.Request with { Progress = progress }).ToString(), Is.EqualTo(expected));

        Assert.That(progress.SeriesRead, Is.InRange(1, 4));
    }

    [TestCase("m,id=d0 f0=1 15")]
    [TestCase("m,id=d0 f39=1i 15")]
    [TestCase("m,id=d2 f20=1 10")]
    [TestCase("m,id=d0 late=1 10")]
    [TestCase("m,id=d0 text=\"a\" 70")]
    [TestCase("m,id=d1 f5=9007199254740993i 70")]
    public async Task Query_OneRowWithOneField_HasItInEveryState(string line)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);
        await test.Database.CompactAsync(CancellationToken.None);
        Assert.That(test.Query("SELECT count(*) FROM m").ToString(), Is.EqualTo("6i"));
        Func<Task>[] changes =
        [
            () => test.WriteAsync(line),
            () => test.Database.Storage.FlushAsync(CancellationToken.None),
            () => test.Database.CompactAsync(CancellationToken.None),
        ];
        foreach (Func<Task> change in changes)
        {
            await change();

            Assert.That(test.Query("SELECT count(*) FROM m").ToString(), Is.EqualTo("7i"));
            Assert.That(test.Query("SELECT f2 FROM m").Rows, Has.Count.EqualTo(7));
            Assert.That(test.Query("SELECT id, time, max(f2) FROM m GROUP BY 1, 2").Rows, Has.Count.EqualTo(7));
        }
    }

    [Test]
    public async Task Query_AfterOneFieldIsDeleted_HasTheRowsOfTheOthers()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);
        await test.Database.CompactAsync(CancellationToken.None);
        Assert.That(test.Query("SELECT count(*) FROM m").ToString(), Is.EqualTo("6i"));

        await test.Database.DeleteAsync("{__name__=\"m_f0\"}");

        Assert.That(test.Query("SELECT count(*), count(f0) FROM m").ToString(), Is.EqualTo("6i 0i"));
    }
}
