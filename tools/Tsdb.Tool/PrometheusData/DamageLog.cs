using Tsdb.Model.Errors;

namespace Tsdb.Tool.PrometheusData;

/// <summary>
/// Collects corruption found during an import. Corrupt parts are skipped and reported; in strict mode they abort the import. Not thread-safe.
/// </summary>
/// <param name="isStrict">Whether the first corruption aborts reading.</param>
/// <param name="tell">Called once for each corrupt block or WAL, after the directory has been read.</param>
internal sealed class DamageLog(bool isStrict, Action<string> tell)
{
    private const string ChunksDirectory = "chunks";

    private readonly SortedDictionary<string, (long Count, string First)> _parts = new(StringComparer.Ordinal);

    /// <summary>The number of corrupt parts skipped.</summary>
    public long Count { get; private set; }

    /// <summary>Records a corrupt part.</summary>
    /// <exception cref="CorruptionException">Strict mode is enabled.</exception>
    internal void Add(string path, long offsetBytes, string detail)
    {
        var corruption = new CorruptionException(path, offsetBytes, detail);
        if (isStrict)
        {
            throw corruption;
        }

        Count++;
        string part = PartOf(path);
        _parts[part] = _parts.TryGetValue(part, out (long Count, string First) known) ? (known.Count + 1, known.First) : (1, corruption.Message);
    }

    /// <summary>Reports all unreported corruption.</summary>
    internal void Report()
    {
        foreach ((string part, (long count, string first)) in _parts)
        {
            tell(count == 1 ? first : $"{part} has {count} corrupt parts, which were skipped. First error: {first}");
        }

        _parts.Clear();
    }

    // The directory of the block or WAL that contains the file.
    private static string PartOf(string path)
    {
        string directory = Path.GetDirectoryName(path) ?? path;
        return Path.GetFileName(directory) == ChunksDirectory ? Path.GetDirectoryName(directory) ?? directory : directory;
    }
}
