using System.Text.Json;
using Tsdb.Model.Files;

namespace Tsdb.Tool.PrometheusData;

/// <summary>The contents of a block's <c>meta.json</c>.</summary>
/// <param name="MaxTimeMs">The end of the block's time, exclusive.</param>
/// <param name="IsOutOfOrder">Whether the block holds out-of-order samples, in which case the head may have more samples in its time range.</param>
/// <param name="Samples">The sample count, including deleted samples.</param>
internal sealed record PrometheusBlockMeta(long MaxTimeMs, bool IsOutOfOrder, long Samples)
{
    private const string OutOfOrderHint = "from-out-of-order";

    // With the block's end unknown, head samples of any time are imported too; samples present in both are identical.
    private static readonly PrometheusBlockMeta Unknown = new(long.MinValue, IsOutOfOrder: false, Samples: 0);

    /// <summary>Reads the file. A missing or corrupt file is reported, and the block remains readable.</summary>
    public static PrometheusBlockMeta Read(IFileSystem files, string path, DamageLog damages)
    {
        if (!files.FileExists(path))
        {
            damages.Add(path, 0, "the file is missing; importing the block anyway");
            return Unknown;
        }

        try
        {
            using var document = JsonDocument.Parse(WholeFile.Read(files, path));
            JsonElement root = document.RootElement;
            bool isOutOfOrder = root.TryGetProperty("compaction", out JsonElement compaction)
                && compaction.TryGetProperty("hints", out JsonElement hints)
                && hints.EnumerateArray().Any(hint => hint.GetString() == OutOfOrderHint);
            long samples = root.TryGetProperty("stats", out JsonElement stats) && stats.TryGetProperty("numSamples", out JsonElement count)
                ? count.GetInt64()
                : 0;
            return new PrometheusBlockMeta(root.GetProperty("maxTime").GetInt64(), isOutOfOrder, samples);
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            damages.Add(path, 0, $"invalid block metadata ({fault.Message}); importing the block anyway");
            return Unknown;
        }
    }
}
