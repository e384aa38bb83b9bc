using System.CommandLine;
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
    [TestCase("e.txt", "Logger\nts,Room,V\n1713009600,x,1\n", "", 0)]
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

        Assert.That(await ImportAsync("late.csv", "--columns", "c:ignore", "--duplicates", "keep"), Is.Zero);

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

    [Test]
    public async Task Import_WrongZoneReplaced_HasEachRowOnce([Values] bool isOffline)
    {
        string name = $"zone{isOffline}.csv";
        await File.WriteAllTextAsync(_directory[name], "time,room,v\n1970-01-02 00:00,x,1\n1970-01-02 01:00,x,2\n");
        string[] target = isOffline ? ["--data-dir", _directory["offline"]] : ["--to", _server.Client.BaseAddress!.ToString()];
        string[][] commands = [["--timezone", "UTC"], ["--timezone", "+09:00", "--dry-run"], ["--timezone", "+02:00", "--replace"], ["--replace"]];
        foreach (string[] options in commands)
        {
            Assert.That(await RunAsync(ImportVerb.Create(), [_directory[name], "--db", name, "--measurement", "m", .. target, .. options]), Is.Zero);
        }

        await using ServerProcess? own = isOffline ? await ServerProcess.StartAsync(_directory["offline"]) : null;
        string rows = await (own ?? _server).Client.GetStringAsync($"/query?db={name}&epoch=h&q=SELECT v FROM m");
        Assert.That(rows, Does.Contain("\"values\":[[22,1],[23,2]]"));
    }

    [Test]
    public async Task Import_OverlappingFilesReplaceTogether_KeepEachOthersRows()
    {
        await File.WriteAllTextAsync(_directory["old.csv"], "ts,room,stale\n1713009600,x,1\n1713009630,y,1\n1713009720,x,1\n");
        await File.WriteAllTextAsync(_directory["t.csv"], "ts,room,t\n1713009600,x,1\n1713009660,x,2\n");
        await File.WriteAllTextAsync(_directory["h.csv"], "ts,room,h\n1713009600,y,3\n1713009720,x,4\n");
        Assert.That(await ImportAsync("old.csv", "--measurement", "m"), Is.Zero);

        string[] arguments = [_directory["t.csv"], _directory["h.csv"], "--db", "old.csv", "--measurement", "m", "--to", $"{_server.Client.BaseAddress}"];
        Assert.That(await RunAsync(ImportVerb.Create(), [.. arguments, "--replace"]), Is.Zero);

        Assert.That(await StoredAsync("old.csv"), Does.Contain("t=1").And.Contain("t=2").And.Contain("h=3").And.Contain("h=4").And.Not.Contain("stale="));
    }

    [Test]
    public async Task Import_FilesWithOtherValuesAtEqualTimes_RefusesTheSecond()
    {
        string[] files = ["ts,temp\n1713009600,1.5\n1713009660,2.5\n", "ts,temp\n1713009600,7.5\n1713009660,2.5\n1713009720,8.5\n"];

        string message = (await Assert.ThrowsAsync<IOException>(() => ImportTogetherAsync("plain", "", files)))!.Message;

        Assert.That(message, Does.Contain("plain1.csv").And.Contain("has a different temp"));
        Assert.That(await ValuesAsync("plain", "temp"), Does.Contain("[[1713009600,1.5],[1713009660,2.5]]"));
        Assert.That(await ImportTogetherAsync("plain", "--replace", files), Is.EqualTo(1), "replacing spares the rows of an earlier file");
        Assert.That(await ValuesAsync("plain", "temp"), Does.Contain("[[1713009600,1.5],[1713009660,2.5],"));
    }

    [TestCase("months", "", "ts,temp\n1713009660,2.5\n1713009720,3.5\n", "[[1713009600,1.5],[1713009660,2.5],[1713009720,3.5]]")]
    [TestCase("again", "--replace", "ts,temp\n1713009660,2.5\n1713009720,3.5\n", "[[1713009600,1.5],[1713009660,2.5],[1713009720,3.5]]")]
    [TestCase("stated", "--duplicates overwrite", "ts,temp\n1713009660,9.5\n", "[[1713009600,1.5],[1713009660,9.5]]")]
    public async Task Import_FilesThatAgreeOrMayOverwrite_StoresEachRowOnce(string database, string option, string second, string rows)
    {
        for (int run = 0; run < 2; run++)
        {
            Assert.That(await ImportTogetherAsync(database, option, "ts,temp\n1713009600,1.5\n1713009660,2.5\n", second), Is.Zero);
            Assert.That(await ValuesAsync(database, "temp"), Does.Contain(rows));
        }
    }

    [Test]
    public async Task Import_FilesOfTwoSourcesUnderKeep_StoresBoth()
    {
        string[] files = ["ts,tank,level\n1713009600,north,1.5\n", "ts,tank,level\n1713009600,south,7.5\n"];

        Assert.That(await ImportTogetherAsync("tanks", "--duplicates keep", files), Is.Zero);
        Assert.That(await ValuesAsync("tanks", "level"), Does.Contain("[[1713009600,1.5],[1713009600,7.5]]"));
    }

    [Test]
    public async Task Import_TextWithProseAboveItsHeader_IsATable()
    {
        await File.WriteAllTextAsync(_directory["rain.txt"], """
            SOURCE: THE WEATHER OFFICE
            YYYYMMDD = date (YYYY=year MM=month DD=day)
            RD       = 24-hour sum, in 0.1 mm, measured daily, at 08.00, checked later, rounded
            SX       = snow cover, as a code

            STN,YYYYMMDD,   RD,   SX,
            550,20240101,   12,    0,
            550,20240102,    3,    0,

            """);

        string message = (await Assert.ThrowsAsync<IOException>(() => ImportAsync("rain.txt")))!.Message;

        Assert.That(await ImportVerb.Create().Parse(message.Split("tsdb import ")[^1].Replace('\'', '"')).InvokeAsync(), Is.Zero, message);
        Assert.That(await StoredAsync("rain.txt"), Does.Match(@"rd=12\S* 1704067200000000000\n"));
    }

    [Test]
    public async Task Import_IdenticalLinesInTwoRequests_AreKeptByTheRuleOfTheirTable()
    {
        await File.WriteAllTextAsync(_directory["twice.txt"], "k v=1 1713009600\nk v=1 1713009600\n");
        Assert.That(await RunAsync(DuplicatesVerb.Create(), ["k", "keep", "--db", "twice.txt", "--server", $"{_server.Client.BaseAddress}"]), Is.Zero);

        Assert.That(await ImportAsync("twice.txt", "--lines-per-request", "1"), Is.Zero);

        Assert.That(await StoredAsync("twice.txt"), Does.Contain("k v=1 1713009600000000000\nk v=1 1713009600000000001\n"));
    }

    [Test]
    public async Task Import_LineProtocolWithDatabase_IsNoTable()
    {
        await File.WriteAllTextAsync(_directory["points.txt"], "# host, value\ncpu,host=a v=1,w=2 1713009600\ncpu,host=b v=1,w=2 1713009600\n");

        Assert.That(await ImportAsync("points.txt", "--rp", "year"), Is.Zero);

        Assert.That(await StoredAsync("points.txt"), Does.Contain("POLICY:year\ncpu,host=a v=1,w=2 1713009600000000000\n"));
    }

    [Test]
    public async Task Import_SecondMemberAtTheSameTimes_IsRefused()
    {
        await WriteRoomsAsync("rooms.json", kitchen: [21, 22, 23], cellar: [9, 22, 10]);
        Assert.That(await ImportAsync("rooms.json", "--rows", "kitchen", "--timezone", "+01:00"), Is.Zero);
        await WriteRoomsAsync("rooms.json", kitchen: [21, 22, 23, 24], cellar: [9, 22, 10, 11]);

        string message = (await Assert.ThrowsAsync<IOException>(() => ImportAsync("rooms.json", "--rows", "cellar")))!.Message;

        Assert.That(message, Does.Contain("At least 2 rows would change others."));
        Assert.That(await StoredAsync("rooms.json"), Does.Contain("rooms t=21 82800000000000\n").And.Not.Contain("t=11"));
    }

    [Test]
    public async Task Mapping_SetAndForgotten_DecidesLaterImports()
    {
        await File.WriteAllTextAsync(_directory["edit.csv"], "ts,Lane,v\n1713009600,3,1\n");
        await File.WriteAllTextAsync(
            _directory["edit.json"], """{"version":1,"time":[],"options":{},"columns":[{"source":"Lane","key":"l","role":"tag"}],"imports":[]}""");
        string[] table = ["--db", "edit.csv", "--server", _server.Client.BaseAddress!.ToString()];

        Assert.That(await RunAsync(MappingVerb.Create(), ["set", "edit", _directory["edit.json"], .. table]), Is.Zero);
        Assert.That(await ImportAsync("edit.csv"), Is.Zero);
        Assert.That(await RunAsync(MappingVerb.Create(), ["forget", "edit", .. table]), Is.Zero);
        Assert.That(await ImportAsync("edit.csv"), Is.Zero);

        Assert.That(await StoredAsync("edit.csv"), Does.Contain("edit,l=3 v=1 ").And.Contain("edit lane=3"));
    }

    private static Task<int> RunAsync(Command verb, string[] arguments) => verb.Parse(arguments).InvokeAsync(new() { EnableDefaultExceptionHandler = false });

    private Task WriteRoomsAsync(string name, int[] kitchen, int[] cellar)
    {
        return File.WriteAllTextAsync(_directory[name], $$"""{"kitchen":[{{Rows(kitchen)}}],"cellar":[{{Rows(cellar)}}]}""");

        static string Rows(int[] values) => string.Join(',', values.Select((t, hour) => $$"""{"time":"1970-01-02 0{{hour}}:00","t":{{t}}}"""));
    }

    private Task<int> ImportTogetherAsync(string database, string options, params string[] texts)
    {
        string[] files = [.. texts.Select((_, index) => _directory[$"{database}{index}.csv"])];
        foreach ((string file, string text) in files.Zip(texts))
        {
            File.WriteAllText(file, text);
        }

        string[] target = ["--db", database, "--measurement", "m", "--to", $"{_server.Client.BaseAddress}"];
        return RunAsync(ImportVerb.Create(), [.. files, .. target, .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
    }

    private Task<string> ValuesAsync(string database, string field) => _server.Client.GetStringAsync($"/query?db={database}&epoch=s&q=SELECT {field} FROM m");

    private Task<int> ImportAsync(string name, params string[] options) =>
        RunAsync(ImportVerb.Create(), [_directory[name], "--db", name, "--to", _server.Client.BaseAddress!.ToString(), .. options]);

    private Task<string> StoredAsync(string database) => _server.Client.GetStringAsync($"/api/v1/export?format=lp&db={database}");
}
