using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;

namespace Tsdb.Tool.PrometheusData;

/// <summary>
/// A read-only view of a Prometheus 2 or 3 data directory or snapshot. Merges its blocks and head, yielding series in label order with duplicate timestamps
/// removed. Not thread-safe; the caller must dispose it.
/// </summary>
internal sealed class PrometheusFolder : IDisposable
{
    private const int UlidLength = 26;

    private readonly List<ISeriesPart> _ahead = []; // each at a series that was not read yet
    private readonly List<ISeriesPart> _parts;
    private readonly IDisposable? _lock;
    private readonly DamageLog _damages;
    private readonly SampleSeries _samples = new();

    private PrometheusFolder(List<ISeriesPart> parts, IDisposable? directoryLock, DamageLog damages)
    {
        _parts = parts;
        _lock = directoryLock;
        _damages = damages;
        _ahead.AddRange(parts.Where(part => part.MoveNext()));
    }

    /// <summary>The number of blocks being read.</summary>
    public int BlockCount { get; private init; }

    /// <summary>The sample count according to block metadata, including deleted samples and duplicates. Used to measure progress.</summary>
    public long BlockSamples { get; private init; }

    /// <summary>The current series' canonical labels.</summary>
    public ReadOnlyMemory<byte> Labels { get; private set; }

    /// <summary>The current series' samples, ascending.</summary>
    internal SampleSeries Samples => _samples;

    /// <summary>Opens a data directory and reads its head.</summary>
    /// <param name="files">The file system; it is not modified.</param>
    /// <param name="folder">The <c>--storage.tsdb.path</c> directory, or a snapshot.</param>
    /// <param name="damages">Collects corruption.</param>
    /// <param name="cancellationToken">Cancels opening.</param>
    /// <exception cref="DataFolderException">It is not a Prometheus data directory, a running Prometheus has it open, or its format is too new.</exception>
    /// <exception cref="CorruptionException">Data is corrupt and strict mode is enabled.</exception>
    public static PrometheusFolder Open(IFileSystem files, string folder, DamageLog damages, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(files);
        ArgumentNullException.ThrowIfNull(damages);
        string[] blockNames = files.DirectoryExists(folder) ? [.. files.List(folder).Where(name => IsBlock(files, folder, name))] : [];
        if (blockNames.Length == 0 && !files.DirectoryExists(Path.Combine(folder, "wal")))
        {
            throw new DataFolderException(folder, $"{folder} is not a Prometheus data directory: it contains no blocks and no wal directory.");
        }

        IDisposable? directoryLock = Lock(files, folder);
        var parts = new List<ISeriesPart>();
        try
        {
            List<PrometheusBlock> blocks = OpenBlocks(files, folder, blockNames, parts, damages);
            long earliestMs = blocks.Where(block => !block.Meta.IsOutOfOrder).Select(block => block.Meta.MaxTimeMs).DefaultIfEmpty(long.MinValue).Max();
            parts.Add(HeadReader.Read(files, folder, earliestMs, damages, cancellationToken));
            return new PrometheusFolder(parts, directoryLock, damages) { BlockCount = blocks.Count, BlockSamples = blocks.Sum(block => block.Meta.Samples) };
        }
        catch
        {
            parts.ForEach(part => part.Dispose());
            directoryLock?.Dispose();
            throw;
        }
    }

    /// <summary>Advances to the next series that has samples; returns false at the end.</summary>
    /// <exception cref="CorruptionException">Data is corrupt and strict mode is enabled.</exception>
    /// <exception cref="DataFolderException">A chunk has an encoding that is not supported.</exception>
    public bool MoveNext()
    {
        do
        {
            if (_ahead.Count == 0)
            {
                _damages.Report();
                return false;
            }

            ReadFirst();
        }
        while (_samples.Count == 0);
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _parts.ForEach(part => part.Dispose());
        _lock?.Dispose();
        _damages.Report();
    }

    // Parts are read in order, so at equal timestamps the first part wins.
    private void ReadFirst()
    {
        byte[] first = _ahead[0].Labels;
        foreach (ISeriesPart part in _ahead)
        {
            first = CanonicalLabels.Compare(part.Labels, first) < 0 ? part.Labels : first;
        }

        _samples.Clear();
        for (int i = 0; i < _ahead.Count; i++)
        {
            ISeriesPart part = _ahead[i];
            bool hasMore = true;
            while (hasMore && part.Labels.AsSpan().SequenceEqual(first))
            {
                part.Read(_samples);
                hasMore = part.MoveNext();
            }

            if (!hasMore)
            {
                _ahead.RemoveAt(i--);
            }
        }

        _samples.Sort();
        Labels = first;
    }

    private static List<PrometheusBlock> OpenBlocks(
        IFileSystem files, string directory, string[] names, List<ISeriesPart> parts, DamageLog damages)
    {
        var blocks = new List<PrometheusBlock>();
        foreach (string name in names)
        {
            if (PrometheusBlock.Open(files, Path.Combine(directory, name), damages) is { } block)
            {
                blocks.Add(block);
                parts.Add(block);
            }
        }

        return blocks;
    }

    private static bool IsBlock(IFileSystem files, string directory, string name) =>
        name.Length == UlidLength && name.All(char.IsAsciiLetterOrDigit) && files.DirectoryExists(Path.Combine(directory, name));

    // Prometheus keeps the file "lock" locked while it runs; a snapshot has none.
    private static IDisposable? Lock(IFileSystem files, string directory)
    {
        string path = Path.Combine(directory, "lock");
        if (!files.FileExists(path))
        {
            return null;
        }

        try
        {
            return files.TryLock(path) ?? throw new DataFolderException(
                directory, $"{directory} is in use by a running Prometheus. Stop it, or import a snapshot (POST /api/v1/admin/tsdb/snapshot).");
        }
        catch (IOException)
        {
            return null; // the file system has no locks, so Prometheus holds none either; this reader never writes
        }
    }
}
