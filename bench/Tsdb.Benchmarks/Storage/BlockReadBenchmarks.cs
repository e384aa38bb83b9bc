using BenchmarkDotNet.Attributes;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Benchmarks.Data;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.Files;

namespace Tsdb.Benchmarks.Storage;

/// <summary>Full scan through <c>ISeriesSource</c>, before and after compaction; times are per sample.</summary>
[MemoryDiagnoser]
public class BlockReadBenchmarks
{
    private const int SeriesCount = 1_000;
    private const int SamplesPerSeries = 4_320; // half a day, every 10 s
    private const int SampleCount = SeriesCount * SamplesPerSeries;

    private readonly string _directory = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
    private long[] _timestampsNs = [];
    private double[] _values = [];
    private StorageEngine? _engine;

    /// <summary>The kind of series.</summary>
    [Params(SeriesShape.TsbsInteger, SeriesShape.Counter, SeriesShape.Gauge)]
    public SeriesShape Shape { get; set; }

    /// <summary>Whether the samples are compacted into sealed chunks or still in Gorilla chunks.</summary>
    [Params(true, false)]
    public bool IsMerged { get; set; }

    /// <summary>Writes the samples and, if requested, compacts them into one block.</summary>
    [GlobalSetup]
    public async Task SetupAsync()
    {
        var services = new StorageServices(new PhysicalFileSystem(), TimeProvider.System, new Random(1), NullLoggerFactory.Instance);
        _engine = await StorageEngine.OpenAsync(_directory, new StorageOptions { ShardCount = 1 }, services, CancellationToken.None);
        for (int s = 0; s < SeriesCount; s++)
        {
            var columns = SeriesColumns.Create(Shape, SamplesPerSeries, seed: s);
            SeriesHandle handle = _engine.Appender.Resolve(LabelSet.OfMetric("m", ("i", $"{s}")).Canonical);
            var batch = new WriteBatch(1);
            for (int i = 0; i < SamplesPerSeries; i++)
            {
                batch.Add(handle, columns.TimestampsNs[i], columns.Values[i]);
            }

            _engine.Appender.Append(batch);
        }

        if (IsMerged)
        {
            await _engine.CompactAsync(CancellationToken.None);
            StorageStatistics statistics = _engine.Statistics;
            Console.WriteLine($"// {Shape}: {(double)statistics.BlockBytes / statistics.BlockSamples:F3} bytes per sample in {statistics.Blocks} block(s)");
        }
    }

    /// <summary>Deletes the data directory.</summary>
    [GlobalCleanup]
    public async Task CleanupAsync()
    {
        await _engine!.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>Selects all series and reads all their runs.</summary>
    [Benchmark(OperationsPerInvoke = SampleCount)]
    public double ReadAll()
    {
        double last = 0;
        using ISeriesCursor cursor = _engine!.Series.Select(new SeriesSelection([], TimeRange.All), CancellationToken.None);
        while (cursor.MoveNext())
        {
            while (cursor.Columns.MoveNext())
            {
                int count = cursor.Columns.Current.Count;
                if (_values.Length < count)
                {
                    _timestampsNs = new long[count];
                    _values = new double[count];
                }

                cursor.Columns.Read(_timestampsNs, _values);
                last = _values[count - 1];
            }
        }

        return last;
    }
}
