using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Matching;
using Tsdb.Model.Samples;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Tool.Tests.Verbs;

[NonParallelizable] // the progress display is exclusive
public sealed class ImportVerbTests
{
    private const string Padding = "{padding}"; // placeholder for blank lines that push the rest of the file into another request

    [TestCase(
        "a.csv",
        "sep=;\rZähler\rday;ü;m\r13.04.2024 08:00;5\" pipe;0,5\r" + Padding + "03.04.2024 08:00;x;1.234",
        "--columns day:time,ü:label:l,m:metric --timezone Europe/Berlin --encoding windows-1252",
        "1712124000=1234 1712988000=0.5")]
    [TestCase("a.txt", "1700000000\t0,5\n" + Padding + "631152000\t2", "--columns 1:time,2:metric:m", "631152000=2 1700000000=0.5")]
    [TestCase("a.txt", "m 1 1700000000\n" + Padding + "m 2 631152000\n", "", "631152000=2 1700000000=1")]
    [TestCase("a.csv", "at,m\n1700000000,1\nm,at\n" + Padding + "2,1700000001\n", "--columns at:time,m:metric", "1700000000=1 1700000001=2")]
    [TestCase(
        "a.txt",
        "#datatype measurement,double,dateTime\nm,value,at\nm,1,1700000000\n#datatype dateTime,measurement,double\n" + Padding
            + "#default ,m,\nat,m,value\n" + Padding + "1700000001,,2\n",
        "--db d",
        "1700000000=1 1700000001=2")]
    [TestCase("a.txt", "m 1 631152000\n", "--precision s", "631152000=1")]
    [TestCase(
        "a.txt",
        """{"metric":{"__name__":"m"},"values":[1],"timestamps":[1700000000]}""" + "\n" + Padding
            + """{"metric":{"__name__":"m"},"values":[2],"timestamps":[631152000]}""",
        "",
        "631152000=2 1700000000=1")]
    public async Task Invoke_File_AppliesDetectedSettingsToAllRequests(string name, string latin1, string options, string expected) =>
        Assert.That(await ImportAsync(name, latin1, options), Is.EqualTo((0, expected)));

    [Test]
    public async Task Invoke_OtherUnitInALaterRequest_IsRejected() =>
        Assert.That(await ImportAsync("a.txt", "m 1 1700000000000\n" + Padding + "m 2 631152000\n", ""), Is.EqualTo((1, "1700000000=1")));

    [Test]
    public void Invoke_AmbiguousDates_ReportsFileAndOption() => Assert.That(
        () => ImportAsync("a.csv", "day,m\n03.04.2024,1\n", "--columns day:time,m:metric"),
        Throws.TypeOf<IOException>().With.Message.Contains("a.csv").And.Message.Contains("--date-order"));

    [Test]
    public async Task Invoke_Dump_KeepsItsPoliciesApart([Values("2", "1000")] string linesPerRequest)
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["dump"], """
            # DDL
            CREATE DATABASE empty
            CREATE DATABASE d WITH NAME autogen
            CREATE DATABASE d WITH NAME year
            # DML
            # CONTEXT-DATABASE:d
            # CONTEXT-RETENTION-POLICY:year
            m value=1 1
            m value=1 2
            m value=1 3
            # CONTEXT-DATABASE:d
            # CONTEXT-RETENTION-POLICY:autogen
            m value=2 1
            """);

        int exitCode = await ImportVerb.Create()
            .Parse([directory["dump"], "--data-dir", directory["data"], "--lines-per-request", linesPerRequest]).InvokeAsync();

        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(directory["data"]);
        List<Series> found = await database
            .SelectAsync([new LabelMatcher(MatchType.Equal, "__name__", "m")], DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1)).ToListAsync();
        Assert.That(exitCode, Is.Zero);
        Assert.That(database.Databases.All, Is.EquivalentTo(new[] { "empty", "d" }));
        Assert.That(
            found.Select(series => $"{series.Labels} {series.Samples.Count}"), Is.EquivalentTo(new[] { "m{__rp__=\"year\",db=\"d\"} 3", "m{db=\"d\"} 1" }));
    }

    [Test]
    public async Task Import_IntoANewDirectory_CreatesTheShardsOfAServer()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["lines"], "m value=1 1\n");

        Assert.That(await ImportVerb.Create().Parse([directory["lines"], "--data-dir", directory["data"]]).InvokeAsync(), Is.Zero);

        Assert.That(Directory.GetDirectories(directory["data/wal"]), Has.Length.InRange(2, 8));
    }

    [TestCase("member", "")]
    [TestCase("role.json", """{"version":2,"follows":"first.example.org:9202"}""")]
    public void Import_IntoTheDirectoryOfAReplica_IsRefused(string file, string content)
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["lines"], "m value=1 1\n");
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(directory["data/cluster"]).FullName, file), content);

        Assert.That(
            () => ImportVerb.Create().Parse([directory["lines"], "--data-dir", directory["data"]]).InvokeAsync(new() { EnableDefaultExceptionHandler = false }),
            Throws.TypeOf<DataFolderException>().With.Message.Contains("Import with --to"));
    }

    private static async Task<(int ExitCode, string Samples)> ImportAsync(string name, string latin1, string options)
    {
        using var directory = new TemporaryDirectory();
        string padding = string.Concat(Enumerable.Repeat(new string(' ', 1023) + "\n", 4200));
        await File.WriteAllTextAsync(directory[name], latin1.Replace(Padding, padding, StringComparison.Ordinal), System.Text.Encoding.Latin1);

        int exitCode = await ImportVerb.Create()
            .Parse([directory[name], "--data-dir", directory["data"], .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)])
            .InvokeAsync(new System.CommandLine.InvocationConfiguration { EnableDefaultExceptionHandler = false });

        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(directory["data"]);
        var samples = new List<Sample>();
        LabelMatcher matcher = new(MatchType.Equal, "__name__", "m");
        await foreach (Series series in database.SelectAsync([matcher], DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100)))
        {
            samples.AddRange(series.Samples);
        }

        samples.Sort((one, other) => one.TimestampNs.CompareTo(other.TimestampNs));
        return (exitCode, string.Join(' ', samples.Select(sample => $"{sample.TimestampNs / 1_000_000_000}={sample.Value}")));
    }
}
