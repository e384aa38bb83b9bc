using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Tests the query, check and push commands of promtool, the Prometheus CLI.</summary>
public sealed class PromtoolTests
{
    private const string Time = "1767225600"; // seconds
    private const string Range = "--start=1767225600 --end=1767225660";

    private readonly TemporaryDirectory _directory = new();

    [OneTimeSetUp]
    public async Task WriteAsync() =>
        Assert.That(await SharedServer.Server.WriteAsync($"bench,host=a width=2 {Time}000000000\nbench,host=b width=3 {Time}000000000\n"), Is.EqualTo(204));

    [OneTimeTearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [TestCase($"query instant --time={Time} URL sum(bench_width)", "{} => 5 @[1767225600]")]
    [TestCase($"query range {Range} --step=1m URL bench_width{{host=\"a\"}}", "bench_width{host=\"a\"} =>\n2 @[1767225600]\n2 @[1767225660]")]
    [TestCase($"query series {Range} --match=bench_width URL", "{__name__=\"bench_width\", host=\"a\"}\n{__name__=\"bench_width\", host=\"b\"}")]
    [TestCase($"query labels {Range} --match=bench_width URL host", "a\nb")]
    [TestCase("check healthy --url=URL", "  SUCCESS:  TsdbServer is healthy.")]
    [TestCase("check ready --url=URL", "  SUCCESS:  TsdbServer is ready.")]
    public async Task Command_QueryOrCheck_PrintsExpectedOutput(string command, string expected)
    {
        ClientProgram.Require("promtool");
        Assert.That(await RunAsync(command), Is.EqualTo((0, expected)));
    }

    [Test]
    public async Task Push_MetricsFile_WritesSamples()
    {
        ClientProgram.Require("promtool");
        await File.WriteAllTextAsync(_directory["metrics.txt"], "# TYPE pushed_jobs_total counter\npushed_jobs_total{queue=\"mail\"} 42\n");
        (int exitCode, string output) = await RunAsync("push metrics --label=site=north URL/api/v1/write metrics.txt");
        Assert.That((exitCode, output), Is.EqualTo((0, output)));
        double now = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;
        Assert.That(await SharedServer.Server.QueryNumberAsync("pushed_jobs_total{queue=\"mail\",site=\"north\"}", now), Is.EqualTo(42));
    }

    private async Task<(int ExitCode, string Output)> RunAsync(string command)
    {
        string[] arguments = command.Replace("URL", SharedServer.Address, StringComparison.Ordinal).Split(' ');
        (int exitCode, string output) = await ClientProgram.RunAsync(_directory.Path, ClientProgram.PathOf("promtool"), arguments);
        return (exitCode, output.TrimEnd());
    }
}
