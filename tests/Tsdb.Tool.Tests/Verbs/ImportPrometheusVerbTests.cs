using System.Buffers.Binary;
using System.CommandLine;
using Tsdb.Embedded;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

/// <summary>Imports a directory with a sample every 15 s for each series into a destination that has some of them.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ImportPrometheusVerbTests : IDisposable
{
    private const long StartMs = 1_700_000_000_000;
    private const int Steps = 20;

    private static readonly LabelSet[] Source =
    [
        LabelSet.OfMetric("both", ("url.path", "/a.b|\"c\\")), LabelSet.OfMetric("new_bucket", ("le", "1")), LabelSet.OfMetric("new_bucket", ("le", "+Inf")),
        LabelSet.OfMetric("old_bucket", ("le", "1")), LabelSet.OfMetric("split_bucket", ("le", "1")), LabelSet.OfMetric("pause", ("quantile", "0")),
        LabelSet.OfMetric("job:pause:p", ("quantile", "0.50")), LabelSet.OfMetric("gauge", ("le", "1")),
    ];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [TestCase("--data-dir", "")]
    [TestCase("--to", "")]
    [TestCase("--to", "?db=site&extra_label=zone=a")]
    public async Task Import_Twice_StoresEachIntervalOnceWithTheBoundsOfAScrape(string option, string parameters)
    {
        WriteWal();
        (LabelSet Series, IEnumerable<long> TimesMs)[] stored =
        [
            (Source[0], Times(10, 5, offsetMs: 4000).Concat(Times(18, 2, offsetMs: 4000))), // its scrapes, with a restart
            (Source[3], Times(0, Steps)), // imported by a release that kept the spelling
            (Source[4], Times(0, 10)),
            (LabelSet.OfMetric("split_bucket", ("le", "1.0")), Times(15, 5, offsetMs: 7500)),
        ];

        await (option == "--to" ? ImportToServerAsync(stored, parameters) : ImportToDirectoryAsync(stored));

        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_directory["data"]);
        var counts = new List<string>();
        await foreach (Series series in database.SelectAsync("{__name__=~'both|gauge|.*pause.*|.*_bucket'}"))
        {
            counts.Add($"{series.Labels.MetricName} {series.Labels["le"]}{series.Labels["quantile"]}: {series.Samples.Count}");
        }

        Assert.That(counts, Is.EquivalentTo(
        [
            "both : 20", "new_bucket 1.0: 20", "new_bucket +Inf: 20", "old_bucket 1: 20", "split_bucket 1: 10", "split_bucket 1.0: 11", "pause 0.0: 20",
            "job:pause:p 0.50: 20", "gauge 1: 20",
        ]));
    }

    [Test]
    public async Task Import_KeepBounds_ChangesNoLabel()
    {
        WriteWal();

        await ImportAsync("--data-dir", _directory["data"], "--keep-bounds");

        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_directory["data"]);
        Assert.That(await database.LabelValuesAsync("le"), Is.EquivalentTo(["1", "+Inf"]));
    }

    private static IEnumerable<long> Times(int first, int count, long offsetMs = 0) =>
        Enumerable.Range(first, count).Select(step => StartMs + (15_000L * step) + offsetMs);

    private static byte[] BigEndian(long value) => BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(value));

    private static byte[] Text(string text) => [(byte)text.Length, .. System.Text.Encoding.UTF8.GetBytes(text)];

    private static byte[] Record(byte[] data) => [1, .. BigEndian(data.Length)[6..], .. BigEndian(Castagnoli.Compute(data))[4..], .. data];

    // One page, with a record for each series and for each sample.
    private void WriteWal()
    {
        var page = new List<byte>();
        foreach ((int index, LabelSet series) in Source.Index())
        {
            byte[] labels = [.. series.SelectMany(label => Text(label.Name).Concat(Text(label.Value)))];
            page.AddRange(Record([1, .. BigEndian(index + 1), (byte)series.Count(), .. labels]));
            page.AddRange(Times(0, Steps).SelectMany(timeMs =>
                Record([2, .. BigEndian(index + 1), .. BigEndian(timeMs), 0, 0, .. BigEndian(BitConverter.DoubleToInt64Bits(1))])));
        }

        Directory.CreateDirectory(_directory["prometheus/wal"]);
        File.WriteAllBytes(_directory["prometheus/wal/00000000"], [.. page]);
    }

    private async Task ImportToDirectoryAsync((LabelSet Series, IEnumerable<long> TimesMs)[] stored)
    {
        await using (TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_directory["data"]))
        {
            foreach ((LabelSet series, IEnumerable<long> timesMs) in stored)
            {
                timesMs.ToList().ForEach(timeMs => database.Write(series, DateTimeOffset.FromUnixTimeMilliseconds(timeMs), 1));
            }
        }

        await ImportAsync("--data-dir", _directory["data"]);
        await ImportAsync("--data-dir", _directory["data"]);
    }

    private async Task ImportToServerAsync((LabelSet Series, IEnumerable<long> TimesMs)[] stored, string parameters)
    {
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"]);
        string text = string.Concat(stored.SelectMany(one => one.TimesMs.Select(timeMs => $"{one.Series} 1 {timeMs}\n")));
        using var lines = new StringContent(text.Replace("url.path", "\"url.path\"", StringComparison.Ordinal));
        using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/import/prometheus{parameters}", lines);
        Assert.That((int)response.StatusCode, Is.EqualTo(204), await response.Content.ReadAsStringAsync());

        await ImportAsync("--to", $"{server.Client.BaseAddress}{parameters}");
        await ImportAsync("--to", $"{server.Client.BaseAddress}{parameters}");
    }

    private async Task ImportAsync(params string[] arguments) => Assert.That(
        await CommandTree.Create().Parse(["import-prometheus", _directory["prometheus"], .. arguments])
            .InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false }),
        Is.Zero);
}
