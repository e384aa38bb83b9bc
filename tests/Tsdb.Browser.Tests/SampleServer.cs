using System.IO.Compression;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>
/// The server shared by most tests, loaded with real samples. All tests are skipped if Chromium is missing or the server has only the minimal page.
/// </summary>
[SetUpFixture]
public sealed class SampleServer
{
    // The headless shell is preferred: it draws no browser windows, which saves about 25% of the run time.
    private static readonly string[] BrowserNames = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

    private static TemporaryDirectory? _directory;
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
            throw new IgnoreException("Chromium was not found; skipping the web UI tests. Set TSDB_CHROMIUM to its path.");
        }

        _directory = new TemporaryDirectory();
        _process = await ServerProcess.StartAsync(_directory.Path);
        bool isBuilt = (await Process.Client.GetStringAsync("/")).Contains("assets/", StringComparison.Ordinal);
        if (!isBuilt)
        {
            throw new IgnoreException("The server was built without Node.js; skipping the web UI tests.");
        }

        await WriteAsync(await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "data-samples", "earthquakes.lp")));
        (await Process.Client.PostAsync("/api/v1/admin/tsdb/compact", null)).EnsureSuccessStatusCode();
        await WriteAsync(await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "data-samples", "co2-mauna-loa.lp")));

        // Every fifth sample of four metrics, from the same Linux host capture as data-samples/linux-host.lp.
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

        _directory?.Dispose();
    }

    internal static async Task WriteAsync(string lines) => Assert.That(await Process.WriteAsync(lines), Is.EqualTo(204));
}
