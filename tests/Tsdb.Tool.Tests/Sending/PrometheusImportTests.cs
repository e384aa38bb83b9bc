using System.Globalization;
using Tsdb.Embedded;
using Tsdb.Ingest.PrometheusData;
using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

/// <summary>Imports the data directory of a real Prometheus and compares the result with its remote read response.</summary>
[TestFixture]
public sealed class PrometheusImportTests
{
    [Test]
    public async Task Import_FolderOfARealPrometheus_HasTheSamplesOfItsOwnExport()
    {
        if (!PeerProcess.TryFind("prometheus", out string? prometheus))
        {
            throw new IgnoreException("prometheus is neither on the PATH nor in TSDB_PEERS_DIR.");
        }

        using var folder = new TemporaryDirectory();
        List<string> theirs = await FillAsync(prometheus, folder);

        ImportTally imported = await ImportAsync(folder);
        ImportTally again = await ImportAsync(folder);
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(folder["data"]);
        Assert.That(() => ReadDamaged(folder["prometheus"]), Throws.Nothing);
        (List<string> ours, ImportTally stored) = await StoredSamples.ReadAsync(database);

        await TestContext.Out.WriteLineAsync(
            $"{imported.Series} series, {imported.Samples} samples, {imported.Histograms} histograms, checksum {imported.Checksum:x16}");
        Assert.Multiple(() =>
        {
            Assert.That(imported.Samples, Is.EqualTo(theirs.Count));
            Assert.That(ours, Is.EquivalentTo(theirs));
            Assert.That((stored.Samples, stored.Checksum), Is.EqualTo((imported.Samples, imported.Checksum)));
            Assert.That((again.Samples, again.Checksum), Is.EqualTo((imported.Samples, imported.Checksum)));
        });
    }

    private static async Task<List<string>> FillAsync(string path, TemporaryDirectory folder)
    {
        await File.WriteAllTextAsync(folder["prometheus.yml"], "storage:\n  tsdb:\n    out_of_order_time_window: 24h\n");
        int port = PeerProcess.FreePort();
        await using PeerProcess prometheus = await PeerProcess.StartAsync(
            path, port, "/-/ready",
            $"--config.file={folder["prometheus.yml"]}", $"--storage.tsdb.path={folder["prometheus"]}", "--storage.tsdb.retention.time=100y",
            string.Create(CultureInfo.InvariantCulture, $"--web.listen-address=127.0.0.1:{port}"),
            "--storage.tsdb.min-block-duration=30m", "--storage.tsdb.max-block-duration=30m",
            "--enable-feature=native-histograms", "--web.enable-remote-write-receiver", "--web.enable-admin-api");
        await PrometheusHistory.SendAsync(prometheus.Client);
        await Eventually.HoldsAsync(
            () => Task.FromResult(Directory.GetFiles(folder["prometheus"], "index", SearchOption.AllDirectories).Length > 2),
            TimeSpan.FromMinutes(1), () => prometheus.Output);
        string from = (PrometheusHistory.TimeOf(10) / 1000).ToString(CultureInfo.InvariantCulture);
        string to = (PrometheusHistory.TimeOf(590) / 1000).ToString(CultureInfo.InvariantCulture);
        using HttpResponseMessage deleted = await prometheus.Client.PostAsync(
            $"/api/v1/admin/tsdb/delete_series?match[]=gone&start={from}&end={to}", content: null);
        Assert.That((int)deleted.StatusCode, Is.EqualTo(204));
        Assert.That(
            () => PrometheusFolder.Open(PhysicalFileSystem.Instance, folder["prometheus"], Strict(), CancellationToken.None),
            Throws.TypeOf<DataFolderException>().With.Message.Contains("running Prometheus"));
        return await PrometheusHistory.ExportAsync(prometheus.Client);
    }

    private static async Task<ImportTally> ImportAsync(TemporaryDirectory folder)
    {
        var tally = new SendStats();
        using PrometheusFolder source = PrometheusFolder.Open(PhysicalFileSystem.Instance, folder["prometheus"], Strict(), CancellationToken.None);
        await using var target = new DirectoryMessageTarget(await TimeSeriesDatabase.OpenAsync(folder["data"]), tally);
        var messages = new ImportMessages(source, samplesPerMessage: 1000);
        await new PrometheusImport(messages, target, tally).RunAsync(2, CancellationToken.None);
        Assert.That(tally.Errors, Is.Empty);
        return messages.Tally;
    }

    private static DamageLog Strict() => new(isStrict: true, _ => { });

    // Corrupts one byte at a time, at many offsets of each file. Reading must skip the corrupt parts without failing.
    private static void ReadDamaged(string folder)
    {
        const int Places = 40;
        foreach (string path in Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Where(path => new FileInfo(path).Length > 0))
        {
            byte[] intact = File.ReadAllBytes(path);
            for (int place = 0; place < Places; place++)
            {
                byte[] damaged = [.. intact];
                damaged[(int)((long)intact.Length * place / Places)] ^= 0x55;
                File.WriteAllBytes(path, damaged);
                using PrometheusFolder source = PrometheusFolder.Open(
                    PhysicalFileSystem.Instance, folder, new DamageLog(isStrict: false, _ => { }), CancellationToken.None);
                while (source.MoveNext())
                {
                }
            }

            File.WriteAllBytes(path, intact);
        }
    }
}
