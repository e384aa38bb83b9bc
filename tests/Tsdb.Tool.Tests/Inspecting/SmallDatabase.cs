using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Testing.Files;

namespace Tsdb.Tool.Tests.Inspecting;

/// <summary>A real single-shard database in a temporary directory. It is closed after each run so that its files can be inspected.</summary>
internal sealed class SmallDatabase : IDisposable
{
    /// <summary>The time of the first sample of the first run: 2023-11-14T22:13:20Z. Each later run starts 1 h later.</summary>
    public const long StartNs = 1_700_000_000 * Timestamps.NsPerSecond;

    private static readonly LabelSet A = LabelSet.OfMetric("cpu", ("host", "a"));
    private static readonly LabelSet B = LabelSet.OfMetric("cpu", ("host", "b"));

    private readonly TemporaryDirectory _directory = new();
    private int _runs;

    public string DataPath => _directory.Path;

    /// <summary>The WAL directory of the shard.</summary>
    public string WalPath => Path.Combine(DataPath, "wal", "0000");

    /// <summary>The WAL segments, oldest first.</summary>
    public string[] Segments => [.. Directory.GetFiles(WalPath, "*.log").Order(StringComparer.Ordinal)];

    /// <summary>The directory of the only block.</summary>
    public string Block => Directory.GetDirectories(Path.Combine(DataPath, "blocks")).Single();

    /// <summary>Opens the database, writes a few samples of 2 series, optionally flushes them, and closes it.</summary>
    public async Task RunAsync(bool flushes = false)
    {
        var options = new TimeSeriesDatabaseOptions { Storage = new StorageOptions { ShardCount = 1 } };
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(DataPath, options);
        long startNs = StartNs + (_runs++ * 3600 * Timestamps.NsPerSecond);
        var batch = new SampleBatch();
        for (int i = 0; i < 4; i++)
        {
            batch.Add(A, startNs + (i * Timestamps.NsPerSecond), 1.5 + i);
            batch.Add(B, startNs + (i * Timestamps.NsPerSecond), i == 3 ? StalenessMarker.Value : 100 - i);
        }

        await database.WriteAsync(batch);
        if (flushes)
        {
            await database.CompactAsync();
        }
    }

    /// <summary>Flips one bit of a file.</summary>
    public static void Flip(string path, int offset)
    {
        byte[] bytes = File.ReadAllBytes(path);
        bytes[offset] ^= 4;
        File.WriteAllBytes(path, bytes);
    }

    /// <summary>Removes bytes from the end of a file.</summary>
    public static void Truncate(string path, int count)
    {
        byte[] bytes = File.ReadAllBytes(path);
        File.WriteAllBytes(path, bytes[..^count]);
    }

    /// <summary>Returns the content of every file in hex, by path.</summary>
    public Dictionary<string, string> ReadFiles() => Directory.GetFiles(DataPath, "*", SearchOption.AllDirectories)
        .ToDictionary(path => path, path => Convert.ToHexString(File.ReadAllBytes(path)));

    /// <inheritdoc/>
    public void Dispose() => _directory.Dispose();
}
