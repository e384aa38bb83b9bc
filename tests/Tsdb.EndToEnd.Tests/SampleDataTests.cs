using System.Globalization;
using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Writes the files in data-samples over HTTP, and checks query results against their known contents.</summary>
public sealed class SampleDataTests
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

    // The expected counts were obtained by reading the files line by line.
    [TestCase("co2-mauna-loa.lp", "count_over_time(atmosphere_co2[100y])", "2022-01-01", 741)]
    [TestCase(
        "seattle-weather-hourly.lp",
        "sum(count_over_time(weather_pressure[100y])) + sum(count_over_time(weather_temperature[100y])) + sum(count_over_time(weather_wind[100y]))",
        "2022-01-01",
        3 * 2160)]
    [TestCase("earthquakes.lp", "sum(count_over_time(earthquake_mag{db=\"\"}[100y]))", "2022-01-01", 1000)]
    public async Task Write_SampleFile_StoresEverySample(string file, string query, string time, double expected)
    {
        string lines = await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "data-samples", file));
        Assert.That(await _server.WriteAsync(lines), Is.EqualTo(204));
        double seconds = DateTimeOffset.Parse(time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal).ToUnixTimeSeconds();
        Assert.That(await _server.QueryNumberAsync(query, seconds), Is.EqualTo(expected));
    }

    [Test]
    public async Task Readme_SelectOverEarthquakes_PrintsWhatIsShown()
    {
        ClientProgram.Require("bash", "curl");
        string[] lines = PrintedCommands.Blocks("README.md", "console").Single(block => block.Contains("SELECT", StringComparison.Ordinal))
            .TrimEnd().Split('\n');
        string script = string.Join('\n', lines.Where(line => line.StartsWith("$ ", StringComparison.Ordinal)).Select(line => $"{line[2..]} --silent"))
            .Replace("http://127.0.0.1:9201/", $"{_server.Client.BaseAddress}", StringComparison.Ordinal)
            .Replace("@data-samples", $"@'{RepositoryPaths.Root}'/data-samples", StringComparison.Ordinal);

        Assert.That(await ClientProgram.RunAsync(_directory.Path, ClientProgram.PathOf("bash"), "-c", script), Is.EqualTo((0, lines[^1] + "\n")));
    }

    [Test]
    public async Task Write_SampleFileTwice_IsIdempotent()
    {
        string lines = await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "data-samples", "co2-mauna-loa.lp"));
        Assert.That(await _server.WriteAsync(lines), Is.EqualTo(204));
        Assert.That(await _server.WriteAsync(lines), Is.EqualTo(204));
        Assert.That(await _server.QueryNumberAsync("count_over_time(atmosphere_co2[100y])", 1_640_000_000), Is.EqualTo(741));
    }
}
