using System.IO.Compression;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>The server that most tests share, with real samples. Without Chromium, or with the plain page, no test runs and none passes.</summary>
[SetUpFixture]
public sealed class SampleServer
{
    // The first has no windows of its own to draw, which spares a quarter of the time.
    private static readonly string[] BrowserNames = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

    private static TemporaryDirectory? _folder;
    private static ServerProcess? _process;

    public static ServerProcess Process => _process!;

    public static string? Chromium { get; } = Environment.GetEnvironmentVariable("TSDB_CHROMIUM") ?? BrowserNames
        .Select(name => PeerProcess.TryFind(name, out string? path) ? path : null).FirstOrDefault(path => path is not null);

    public static string PathOf(string name) => Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Browser.Tests", name);

    [OneTimeSetUp]
    public static async Task StartAsync()
    {
        if (Chromium is null)
        {
            throw new IgnoreException("Chromium is not found, so the web page is not tested. TSDB_CHROMIUM names its path.");
        }

        _folder = new TemporaryDirectory();
        _process = await ServerProcess.StartAsync(_folder.Path);
        bool isBuilt = (await Process.Client.GetStringAsync("/")).Contains("assets/", StringComparison.Ordinal);
        if (!isBuilt)
        {
            throw new IgnoreException("The server was built without Node.js, so the web page is not tested.");
        }

        await WriteAsync(await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "data-samples", "earthquakes.lp")));
        (await Process.Client.PostAsync("/api/v1/admin/tsdb/compact", null)).EnsureSuccessStatusCode();
        await WriteAsync(await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "data-samples", "co2-mauna-loa.lp")));

        // Every fifth sample of four metrics, from the capture of a Linux machine that data-samples/linux-host.lp was cut from, too.
        using var capture = new StreamReader(new GZipStream(File.OpenRead(PathOf("half-hour.lp.gz")), CompressionMode.Decompress));
        await WriteAsync(await capture.ReadToEndAsync());
    }

    [OneTimeTearDown]
    public static async Task StopAsync()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        _folder?.Dispose();
    }

    internal static async Task WriteAsync(string lines) => Assert.That(await Process.WriteAsync(lines), Is.EqualTo(204));
}
