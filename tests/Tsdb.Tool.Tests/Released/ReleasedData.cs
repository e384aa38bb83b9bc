using System.Formats.Tar;
using System.IO.Compression;
using System.IO.Hashing;
using System.Text;
using Tsdb.Embedded;
using Tsdb.Model.Metadata;
using Tsdb.Model.Samples;
using Tsdb.ObjectStorage;
using Tsdb.Query.Results;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Testing.Files;

namespace Tsdb.Tool.Tests.Released;

/// <summary>
/// The data written by a release, committed under <c>tests/Tsdb.Tool.Tests/Released/VERSION</c>: a data directory, a backup of it, and a listing of the
/// content. Since 0.3.0, also the same content in a tiered directory, with its bucket and a backup.
/// </summary>
/// <param name="Version">The release.</param>
public sealed record ReleasedData(string Version)
{
    // Queries with a 1 d window are served from rollups. The last query reads every series, in blocks and in memory.
    private static readonly string[] Queries =
    [
        "max_over_time(pump_pressure[1d])", "increase(pump_turns_total[1d])", "avg by (site) (avg_over_time(pump_pressure[3h]))", "count({__name__=~\".+\"})",
    ];

    /// <summary>All releases with recorded data.</summary>
    public static IEnumerable<ReleasedData> All => Directory.GetDirectories(Source).Select(path => new ReleasedData(Path.GetFileName(path)));

    /// <summary>The releases that have a storage tier.</summary>
    public static IEnumerable<ReleasedData> Tiered => With("tiered");

    /// <summary>The content listing that <see cref="DescribeAsync"/> returned in that release.</summary>
    public string Content => File.ReadAllText(Path.Combine(Source, Version, "content.txt")).ReplaceLineEndings("\n");

    private static string Source => Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Tool.Tests", "Released");

    /// <summary>Returns the releases that have an archive.</summary>
    public static IEnumerable<ReleasedData> With(string archive) =>
        All.Where(release => File.Exists(Path.Combine(Source, release.Version, $"{archive}.tar.gz")));

    /// <summary>Returns the release in <c>TSDB_RELEASE</c>.</summary>
    public static ReleasedData ToRecord() =>
        new(Environment.GetEnvironmentVariable("TSDB_RELEASE") ?? throw new InvalidOperationException("Set TSDB_RELEASE to the version."));

    /// <summary>Unpacks an archive, such as <c>folder</c>, <c>backups</c> or <c>tiered</c>.</summary>
    public void Unpack(string archive, string target)
    {
        Directory.CreateDirectory(target);
        using FileStream file = File.OpenRead(Path.Combine(Source, Version, $"{archive}.tar.gz"));
        using var plain = new GZipStream(file, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(plain, target, overwriteFiles: false);
    }

    /// <summary>Packs a directory, which may be in use, into the named archive.</summary>
    public void Pack(string archive, string source)
    {
        Directory.CreateDirectory(Path.Combine(Source, Version));
        using FileStream file = File.Create(Path.Combine(Source, Version, $"{archive}.tar.gz"));
        using var packed = new GZipStream(file, CompressionLevel.SmallestSize);
        using var writer = new TarWriter(packed);
        foreach (string path in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
        {
            if (Path.GetFileName(path) != "LOCK")
            {
                writer.WriteEntry(path, Path.GetRelativePath(source, path));
            }
        }
    }

    /// <summary>Opens <c>data</c> in a directory with the tier <c>bucket</c> next to it. By default, what it stores names no real machine.</summary>
    public static Task<TimeSeriesDatabase> OpenTieredAsync(string directory, string? address = null) => TimeSeriesDatabase.OpenAsync(
        Path.Combine(directory, "data"),
        new TimeSeriesDatabaseOptions
        {
            Storage = ReleasedDataRecorder.Options with
            {
                Tier = new(new TierAddress(address ?? "/mnt/tier"), _ => new DirectoryStore(PhysicalFileSystem.Instance, Path.Combine(directory, "bucket")))
                {
                    Owner = "db1:/var/lib/tsdb",
                },
            },
        });

    /// <summary>Saves the content listing of this release.</summary>
    public void SaveContent(string content) => File.WriteAllText(Path.Combine(Source, Version, "content.txt"), content);

    /// <summary>Lists the content of a database: each series with a bit-exact hash of its samples, the metadata, and query results that use rollups.</summary>
    public static async Task<string> DescribeAsync(TimeSeriesDatabase database)
    {
        var lines = new List<string>();
        SelectedSeries selected = database.SelectAsync([], DateTimeOffset.MinValue, DateTimeOffset.MaxValue);
        await foreach (Series series in selected)
        {
            var hash = new XxHash3();
            foreach (Sample sample in series.Samples)
            {
                hash.Append(BitConverter.GetBytes(sample.TimestampNs));
                hash.Append(BitConverter.GetBytes(BitConverter.DoubleToInt64Bits(sample.Value)));
            }

            string histograms = string.Concat(series.Histograms.Select(sample => $" {sample.TimestampNs}={Text(sample.Histogram.ToFloat())}"));
            lines.Add($"{series.Labels} {series.Samples.Count} samples {Convert.ToHexStringLower(hash.GetCurrentHash())}{histograms}");
        }

        lines.AddRange(selected.Warnings);
        lines.AddRange(database.Metadata.List().Select((MetricMetadata metadata) => metadata.ToString()));
        foreach (string query in Queries)
        {
            using QueryResult result = await database.QueryRangeAsync(
                query, ReleasedDataRecorder.Start.AddDays(2), ReleasedDataRecorder.Start.AddDays(9), TimeSpan.FromDays(1));
            foreach (ResultSeries series in result.Series)
            {
                lines.Add($"{query} {series.Labels} {Points(series)}");
            }
        }

        lines.Sort(StringComparer.Ordinal);
        return string.Join('\n', lines) + "\n";
    }

    private static string Text(Tsdb.Model.Histograms.FloatHistogram histogram) =>
        $"{histogram.Schema}/{histogram.Count:R}/{histogram.Sum:R}/{histogram.ZeroCount:R}/{string.Join(',', histogram.PositiveCounts.ToArray())}";

    private static string Points(ResultSeries series)
    {
        var text = new StringBuilder();
        foreach (ResultPoint point in series)
        {
            text.Append(System.Globalization.CultureInfo.InvariantCulture, $" {point.Value:G12}");
        }

        return text.ToString();
    }
}
