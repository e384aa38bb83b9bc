using Tsdb.Ingest.Importing.Tables;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Sending;

[NonParallelizable] // the progress display is exclusive
public sealed class TableImportTests
{
    private TemporaryDirectory _directory = null!;
    private ServerProcess _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory["data"]);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [TestCase("a.csv", "ts,Room,V\n1713009600,x,1\n", "", 0)]
    [TestCase("b.txt", "ts\tRoom\tV\n1713009600\tx\t1\nsoon\tx\t2\n", "--duplicates keep", 1)]
    [TestCase("c.json", """[{"ts":1713009600,"room":"x","v":1}]""", "", 0)]
    [TestCase("d.csv", "ts,r,v\n1713009600,x,1\n", "--columns ts:time,r:label:room,v:field --rp year", 0)]
    public async Task Import_Table_WritesRowsNamedAfterTheFile(string name, string text, string options, int exitCode)
    {
        await File.WriteAllTextAsync(_directory[name], text);

        Assert.That(await ImportAsync(name, options.Split(' ', StringSplitOptions.RemoveEmptyEntries)), Is.EqualTo(exitCode));

        string policy = options.Contains("--rp", StringComparison.Ordinal) ? "year" : "autogen";
        Assert.That(await StoredAsync(name), Does.Contain($"POLICY:{policy}\n{name[0]},room=x v=1 1713009600000000000\n"));
    }

    [Test]
    public async Task Import_UnsignedRole_StoresOneTypeAndRejectsOtherNumbers()
    {
        await File.WriteAllTextAsync(_directory["u.csv"], "ts,v\n1713009600,7\n1713009601,9007199254740993\n1713009602,-1\n1713009603,0.5\n");

        Assert.That(await ImportAsync("u.csv", "--columns", "v:unsigned"), Is.EqualTo(1));

        Assert.That((await StoredAsync("u.csv")).Split(' ').Where(word => word.StartsWith("v=", StringComparison.Ordinal)),
            Is.EqualTo(["v=7u", "v=9007199254740993u"]));
    }

    [Test]
    public async Task Import_EvidenceAfterTheSample_AppliesToTheFirstRows()
    {
        string filler = string.Concat(Enumerable.Repeat($"02.01.1970;;1;{new string('x', 1000)}\n", 1100));
        await File.WriteAllTextAsync(_directory["late.csv"], $"day;a;b;c\n02.01.1970;1.234;;\n{filler}13.01.1970;;0,5;\n14.01.1970;off;;\n");

        Assert.That(await ImportAsync("late.csv", "--columns", "c:ignore"), Is.Zero);

        Assert.That(await StoredAsync("late.csv"), Does.Match(@"a=1234\S* 86400000000000\n").And.Contain("b=1 86400000001099\n")
            .And.Contain("b=0.5 1036800000000000\n").And.Contain("a=\"off\" 1123200000000000\n"));
    }

    [Test]
    public async Task Import_Ambiguous_PrintsACommandThatWorks()
    {
        await File.WriteAllTextAsync(_directory["open.csv"], "at;v\n02.01.1970 12:00;1.234\n");

        string message = (await Assert.ThrowsAsync<IOException>(() => ImportAsync("open.csv")))!.Message;

        Assert.That(message, Does.Contain("--date-order mdy").And.Contain("--decimal comma").And.Contain("--timezone UTC"));
        Assert.That(await ImportVerb.Create().Parse(message.Split("tsdb import ")[^1].Replace('\'', '"')).InvokeAsync(), Is.Zero);
        Assert.That(await StoredAsync("open.csv"), Does.Contain("open v=1.234 "));
    }

    [Test]
    public async Task Import_FurtherFile_KeepsTheStoredRoles()
    {
        await File.WriteAllTextAsync(_directory["more.csv"], "ts,room,lid,v\n1713009600,hall,open,1\n");
        Assert.That(await ImportAsync("more.csv"), Is.Zero);
        await File.WriteAllTextAsync(_directory["more.csv"], "ts,room,lid,v\n1713009660,101,ajar,2\n");

        Assert.That(await ImportAsync("more.csv"), Is.Zero);

        Assert.That(await StoredAsync("more.csv"), Does.Match("more,room=101 .*lid=\"ajar\""));
    }

    [TestCase("1 1 2 1", "1 2 3 4", 0)]
    [TestCase("90 80 70 60 50 40 30 20 20", "90 80 70 60 50 40 30 20 21", 0)]
    [TestCase("1 2 3 4 5 6 7 8 1", "1 2 3 4 5 6 7 8 1", 1)]
    public void Place_EqualTimes_AreMovedOrCountedAsUncertain(string times, string placed, int uncertain)
    {
        var rows = new RecentRows(TableRequest.Read(_ => null, "m", receivedNs: 0) with { ComparedRows = 3 });

        Assert.That(string.Join(' ', times.Split(' ').Select(long.Parse).Select(time => rows.Place(tags: 1, time, fields: 1))), Is.EqualTo(placed));
        Assert.That(rows.UncertainRows, Is.EqualTo(uncertain));
    }

    private Task<int> ImportAsync(string name, params string[] options) => ImportVerb.Create()
        .Parse([_directory[name], "--db", name, "--to", _server.Client.BaseAddress!.ToString(), .. options])
        .InvokeAsync(new() { EnableDefaultExceptionHandler = false });

    private Task<string> StoredAsync(string database) => _server.Client.GetStringAsync($"/api/v1/export?format=lp&db={database}");
}
