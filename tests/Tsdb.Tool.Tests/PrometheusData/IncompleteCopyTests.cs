using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Testing.Files;
using Tsdb.Tool.PrometheusData;

namespace Tsdb.Tool.Tests.PrometheusData;

/// <summary>A Prometheus data directory with missing parts: the rest is read, each series keeps its own samples, and the block is reported once.</summary>
public sealed class IncompleteCopyTests
{
    private const string Block = "/prometheus/01MA96XH9HZYV69PKVM4H495AS";
    private const int SeriesCount = 20;

    private InMemoryFileSystem _disk = null!;

    [SetUp]
    public void Write()
    {
        _disk = new InMemoryFileSystem();
        PrometheusBlockFiles.Write(_disk, Block, SeriesCount);
    }

    [Test]
    public void Read_IntactBlock_HasEverySeriesAndNoCorruption()
    {
        (int series, List<string> damages) = Read();

        Assert.That(series, Is.EqualTo(SeriesCount));
        Assert.That(damages, Is.Empty);
    }

    [TestCase("chunks/000001", 0.0, 15)]
    [TestCase("chunks/000002", 0.0, 15)]
    [TestCase("chunks/000004", 0.5, 17)]
    [TestCase("meta.json", 0.0, 20)]
    [TestCase("meta.json", 0.5, 20)]
    [TestCase("index", 0.0, 0)]
    [TestCase("index", 0.6, 14)]
    [TestCase("index", 0.99, 20)]
    public void Read_TruncatedFile_ReadsTheRestAndReportsBlockOnce(string file, double left, int expected)
    {
        byte[] bytes = _disk.ReadAllBytes($"{Block}/{file}");
        _disk.DeleteFile($"{Block}/{file}");
        if (left > 0)
        {
            _disk.WriteAllBytes($"{Block}/{file}", bytes.AsSpan(0, (int)(bytes.Length * left)));
        }

        (int series, List<string> damages) = Read();

        Assert.That(series, Is.EqualTo(expected));
        Assert.That(damages, Has.Count.EqualTo(1).And.All.Contains(Block));
    }

    [Test]
    public void Read_Strict_StopsAtFirstCorruption()
    {
        _disk.DeleteFile($"{Block}/chunks/000001");
        Assert.That(() => Read(isStrict: true), Throws.TypeOf<CorruptionException>().With.Message.Contains("000001"));
    }

    [Test]
    public void Read_WalWithMissingSegment_ReportsIt()
    {
        _disk.CreateDirectory("/prometheus/wal");
        _disk.WriteAllBytes("/prometheus/wal/00000003", []);
        _disk.WriteAllBytes("/prometheus/wal/00000006", []);

        Assert.That(Read().Damages, Has.Count.EqualTo(1).And.All.Contains("the preceding 2 WAL segments are missing"));
    }

    private (int Series, List<string> Damages) Read(bool isStrict = false)
    {
        var damages = new List<string>();
        using PrometheusFolder folder = PrometheusFolder.Open(_disk, "/prometheus", new DamageLog(isStrict, damages.Add), CancellationToken.None);
        int count = 0;
        while (folder.MoveNext())
        {
            count++;
            string number = LabelSet.FromTrusted(folder.Labels.Span)["i"]!;
            Assert.That(folder.Samples.Count, Is.EqualTo(PrometheusBlockFiles.SamplesPerSeries));
            Assert.That(
                folder.Samples.Entries[0].Value,
                Is.EqualTo(int.Parse(number, System.Globalization.CultureInfo.InvariantCulture)),
                "a sample of another series");
        }

        return (count, damages);
    }
}
