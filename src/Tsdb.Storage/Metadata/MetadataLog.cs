using Tsdb.Model.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Metadata;

/// <summary>The open METADATA file: a log of entries, created on the first write. Not thread-safe.</summary>
internal sealed class MetadataLog : IDisposable
{
    private const int MinRewriteBytes = 1 << 20;

    private readonly RecordLog _log;

    private MetadataLog(RecordLog log) => _log = log;

    /// <summary>The number of unreadable bytes in the file. The next write drops them.</summary>
    public long CorruptBytes { get; private init; }

    /// <summary>Opens the file, if it exists, and reads it into a table. The caller must hold the data directory lock.</summary>
    /// <exception cref="Model.Errors.DataFolderException">The file has a newer format version.</exception>
    public static MetadataLog Open(IFileSystem files, string directory, MetadataTable table)
    {
        var log = new RecordLog(files, directory, MetadataFile.Name, MinRewriteBytes);
        if (log.TryReadAll() is not { } bytes)
        {
            return new MetadataLog(log);
        }

        int corruptBytes = MetadataFile.Decode(bytes, log.FilePath, table);
        if (corruptBytes > 0)
        {
            return new MetadataLog(log) { CorruptBytes = corruptBytes }; // the next write repairs the file
        }

        log.OpenForAppend(bytes.Length, contentBytes: bytes.Length);
        return new MetadataLog(log);
    }

    /// <summary>Durably writes entries.</summary>
    /// <param name="changed">The entries changed since the last call.</param>
    /// <param name="all">Returns all entries, for a rewrite.</param>
    /// <exception cref="IOException">The disk write failed; the next call rewrites the file.</exception>
    public void Write(IReadOnlyList<MetadataEntry> changed, Func<IReadOnlyList<MetadataEntry>> all)
    {
        if (_log.NeedsRewrite || !_log.TryAppend(MetadataFile.EncodeRecords(changed, _log.LengthBytes)))
        {
            Rewrite(all());
        }
    }

    /// <summary>Rewrites the file with only these entries.</summary>
    public void Rewrite(IReadOnlyList<MetadataEntry> all) => _log.Rewrite(MetadataFile.Encode(all));

    /// <summary>Closes the file. All writes are already durable.</summary>
    public void Dispose() => _log.Dispose();
}
