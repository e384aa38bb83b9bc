using System.Globalization;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.PrometheusData;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

/// <summary>Imports the data directory of a real Prometheus and compares the result with its remote read response.</summary>
[TestFixture]
public sealed class PrometheusImportTests
{
    [Test]
    public async Task Import_RealPrometheusDirectory_MatchesRemoteRead()
    {
        if (!PeerProcess.TryFind("prometheus", out string? prometheus))
        {
            throw new IgnoreException("prometheus is neither on the PATH nor in TSDB_PEERS_DIR.");
        }

        using var directory = new TemporaryDirectory();
        List<string> expected = await FillAsync(prometheus, directory);

        ImportTally imported = await ImportAsync(directory);
        ImportTally again = await ImportAsync(directory);
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(directory["data"]);
        Assert.That(() => ReadCorrupted(directory["prometheus"]), Throws.Nothing);
        (List<string> actual, ImportTally stored) = await StoredSamples.ReadAsync(database);

        await TestContext.Out.WriteLineAsync(
            $"{imported.Series} series, {imported.Samples} samples, {imported.Histograms} histograms, checksum {imported.Checksum:x16}");
        Assert.Multiple(() =>
        {
            Assert.That(imported.Samples, Is.EqualTo(expected.Count));
            Assert.That(actual, Is.EquivalentTo(expected));
            Assert.That((stored.Samples, stored.Checksum), Is.EqualTo((imported.Samples, imported.Checksum)));
            Assert.That((again.Samples, again.Checksum), Is.EqualTo((imported.Samples, imported.Checksum)));
        });
    }

    private static async Task<List<string>> FillAsync(string path, TemporaryDirectory directory, int retries = 2)
    {
        await File.WriteAllTextAsync(directory["prometheus.yml"], "storage:\n  tsdb:\n    out_of_order_time_window: 24h\n");
        int port = PeerProcess.FreePort();
        await using PeerProcess prometheus = await PeerProcess.StartAsync(
            path, port, "/-/ready",
            $"--config.file={directory["prometheus.yml"]}", $"--storage.tsdb.path={directory["prometheus"]}", "--storage.tsdb.retention.time=100y",
            string.Create(CultureInfo.InvariantCulture, $"--web.listen-address=127.0.0.1:{port}"),
            "--storage.tsdb.min-block-duration=30m", "--storage.tsdb.max-block-duration=30m",
            "--enable-feature=native-histograms", "--web.enable-remote-write-receiver", "--web.enable-admin-api");
        try
        {
            return await FillAsync(prometheus, directory);
        }
        catch (Exception error) when (error is HttpRequestException or TimeoutException && retries > 0
            && prometheus.Output.Contains("panic: expected newly cut file", StringComparison.Ordinal))
        {
            // Prometheus 3.5 occasionally crashes when it compacts out-of-order samples after truncating its head.
            Directory.Delete(directory["prometheus"], recursive: true);
            return await FillAsync(path, directory, retries - 1);
        }
        catch (HttpRequestException error)
        {
            throw new InvalidOperationException($"Prometheus did not respond: {prometheus.Output}", error);
        }
    }

    private static async Task<List<string>> FillAsync(PeerProcess prometheus, TemporaryDirectory directory)
    {
        await PrometheusHistory.SendAsync(prometheus.Client);
        await Eventually.HoldsAsync(
            () => Task.FromResult(Directory.GetFiles(directory["prometheus"], "index", SearchOption.AllDirectories).Length > 2),
            TimeSpan.FromMinutes(1), () => prometheus.Output);
        string from = (PrometheusHistory.TimeOf(10) / 1000).ToString(CultureInfo.InvariantCulture);
        string to = (PrometheusHistory.TimeOf(590) / 1000).ToString(CultureInfo.InvariantCulture);
        using HttpResponseMessage deleted = await prometheus.Client.PostAsync(
            $"/api/v1/admin/tsdb/delete_series?match[]=gone&start={from}&end={to}", content: null);
        Assert.That((int)deleted.StatusCode, Is.EqualTo(204));
        Assert.That(
            () => PrometheusFolder.Open(PhysicalFileSystem.Instance, directory["prometheus"], Strict(), CancellationToken.None),
            Throws.TypeOf<DataFolderException>().With.Message.Contains("running Prometheus"));
        return await PrometheusHistory.ExportAsync(prometheus.Client);
    }

    private static async Task<ImportTally> ImportAsync(TemporaryDirectory directory)
    {
        var stats = new SendStats();
        using PrometheusFolder source = PrometheusFolder.Open(PhysicalFileSystem.Instance, directory["prometheus"], Strict(), CancellationToken.None);
        await using var target = new DirectoryMessageTarget(await TimeSeriesDatabase.OpenAsync(directory["data"]), stats);
        var messages = new ImportMessages(samplesPerMessage: 1000);
        await new PrometheusImport(new PrometheusSeries(source, target, keepsBounds: false), messages, target, stats).RunAsync(2, CancellationToken.None);
        Assert.That(stats.Errors, Is.Empty);
        return messages.Tally;
    }

    private static DamageLog Strict() => new(isStrict: true, _ => { });

    // Corrupts one byte at a time, at many offsets of each file. Reading must skip the corrupt parts without failing.
    private static void ReadCorrupted(string directory)
    {
        const int Positions = 40;
        foreach (string path in Directory.GetFiles(directory, "*", SearchOption.AllDirectories).Where(path => new FileInfo(path).Length > 0))
        {
            byte[] intact = File.ReadAllBytes(path);
            for (int position = 0; position < Positions; position++)
            {
                byte[] corrupted = [.. intact];
                corrupted[(int)((long)intact.Length * position / Positions)] ^= 0x55;
                File.WriteAllBytes(path, corrupted);
                using PrometheusFolder source = PrometheusFolder.Open(
                    PhysicalFileSystem.Instance, directory, new DamageLog(isStrict: false, _ => { }), CancellationToken.None);
                while (source.MoveNext())
                {
                }
            }

            File.WriteAllBytes(path, intact);
        }
    }
}
