namespace Tsdb.Server.Tests.Endpoints.Import;

public sealed class CsvEndpointTests
{
    private const string Text =
        """
        __name__,note,room,__value__,__timestamp__
        temperature,"a ""quoted"", note",attic,21.5,2023-11-14T22:13:20Z
        temperature,"a ""quoted"", note",attic,22,2023-11-14T22:13:20.5Z

        """;

    private RunningServer _server = null!;

    [SetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [TearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Export_AfterImport_RoundTrips()
    {
        Response import = await _server.WriteAsync("/api/v1/import/csv", Text);
        Response export = await _server.GetAsync("/api/v1/export/csv?match[]=temperature");
        Assert.That((import.Status, import.Text, export.Text), Is.EqualTo((204, "", Text)));
        Assert.That(export.ContentHeaders.ContentType!.MediaType, Is.EqualTo("text/csv"));
    }

    [Test]
    public async Task Export_LabelWithSurroundingSpaces_IsQuoted()
    {
        const string text = "__name__,room,__value__,__timestamp__\nm,\" a \",1,2023-11-14T22:13:20Z\n";
        await _server.WriteAsync("/api/v1/import/csv", text);
        Assert.That((await _server.GetAsync("/api/v1/export/csv?match[]=m")).Text, Is.EqualTo(text));
    }

    [Test]
    public async Task Export_SeriesWithLabelsOfTheirOwn_HasEmptyCellsUpToTheColumnsOfAnImport()
    {
        IEnumerable<string> lines = Enumerable.Range(0, 100).Select(
            table => $"t{table}{string.Concat(Enumerable.Range(0, 100).Select(tag => $",k{table}_{tag}=v"))} value=1 1700000000000000000\n");
        await _server.WriteAsync("/write", string.Concat(lines));

        Response some = await _server.GetAsync("/api/v1/export/csv?match[]=t1&format=k0_0,k1_0,k2_0,k3_0,__value__,k1_0,k4_0,k5_0");
        Response most = await _server.GetAsync("/api/v1/export/csv?match[]={__name__=~'t.*',k0_0=''}&end=1700000001&dry_run=true");
        Response all = await _server.GetAsync("/api/v1/export/csv?match[]={__name__=~'t.*'}");

        Assert.That((some.Text, most.Status, all.Status), Is.EqualTo((",v,,,1,v,,\n", 200, 400)));
        Assert.That(all.Text, Does.Contain("at most 9997: export JSON lines"));
    }

    [Test]
    public async Task Import_ExportOfTheWebUi_NeedsNoFormat()
    {
        await _server.WriteAsync("/api/v1/import/csv", "__name__,a,time,value\r\nm,'=1+1,2023-11-14T22:13:20Z,-1.5\r\n");

        Response export = await _server.GetAsync("/api/v1/export/csv?match[]=m&format=a,__value__,__timestamp__:unix_s");
        Assert.That(export.Text, Is.EqualTo("=1+1,-1.5,1700000000\n"));
    }

    [TestCase("__value__,__timestamp__:unix_s,room", "21.5,1700000000,attic\n22,1700000000,attic\n")]
    [TestCase("__timestamp__,none,__value__&header=true", "__timestamp__,none,__value__\n1700000000000,,21.5\n1700000000500,,22\n")]
    [TestCase("__timestamp__:unix_ns&end=1700000000", "1700000000000000000\n")]
    public async Task Export_Format_SelectsColumns(string format, string expected)
    {
        await _server.WriteAsync("/api/v1/import/csv", Text);
        Response export = await _server.GetAsync("/api/v1/export/csv?match[]=temperature&format=" + format);
        Assert.That(export.Text, Is.EqualTo(expected));
    }

    [TestCase("date_order=dmy&timezone=Europe/Berlin&decimal=comma", "1234,1712116800\n")]
    [TestCase("time_format=MM.dd.yyyy%20HH:mm&timezone=+01:00&decimal=point", "1.234,1709528400\n")]
    public async Task Import_AmbiguousFile_IsRejectedUntilParametersResolveIt(string parameters, string expected)
    {
        const string path = "/api/v1/import/csv?format=day:time,kwh:metric";
        const string text = "day;kwh\r\n03.04.2024 06:00;1.234\r\n";

        Response ambiguous = await _server.WriteAsync(path, text);
        Response resolved = await _server.WriteAsync($"{path}&{parameters}", text);
        Response export = await _server.GetAsync("/api/v1/export/csv?match[]=kwh&format=__value__,__timestamp__:unix_s");

        Assert.That((ambiguous.Status, resolved.Status, export.Text), Is.EqualTo((400, 204, expected)));
    }

    [Test]
    public async Task Import_TimestampParameterInSeconds_IsNotReadAsMilliseconds()
    {
        await _server.WriteAsync("/api/v1/import/csv?format=1:metric:kwh&timestamp=1712116800", "5\n");
        Response export = await _server.GetAsync("/api/v1/export/csv?match[]=kwh&format=__timestamp__:unix_s");
        Assert.That(export.Text, Is.EqualTo("1712116800\n"));
    }

    [TestCase("/api/v1/import/csv?format=1:what:x", "Invalid column definition")]
    [TestCase("/api/v1/import/csv?format=1:metric:x&timezone=Mars/Olympus", "The parameter timezone is")]
    [TestCase("/api/v1/import/csv?format=1:metric:x&timestamp=631152000", "within 4 months of 1970-01-01")]
    public async Task Import_InvalidFormat_Returns400(string path, string reason)
    {
        Response import = await _server.WriteAsync(path, "1\n");
        Assert.That(import.Status, Is.EqualTo(400));
        Assert.That(import.Text, Does.Contain(reason));
    }

    [Test]
    public async Task Export_UnknownTimeFormat_Returns400()
    {
        Response export = await _server.GetAsync("/api/v1/export/csv?match[]=temperature&format=__timestamp__:noon");
        Assert.That(export.Status, Is.EqualTo(400));
    }
}
