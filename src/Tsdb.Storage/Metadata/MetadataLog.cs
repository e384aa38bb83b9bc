using Tsdb.Model.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Metadata;

/// <summary>The file METADATA while it is open: a log of entries, created when there is something to write. Not thread-safe: one caller at a time.</summary>
internal sealed class MetadataLog : IDisposable
{
    private const int MinRewriteBytes = 1 << 20;

    private readonly RecordLog _log;

    private MetadataLog(RecordLog log) => _log = log;

    /// <summary>Bytes of the file that could not be read, and that the next write drops.</summary>
    public long DamagedBytes { get; private init; }

    /// <summary>Opens the file of a data folder whose lock the caller holds, if there is one, and reads it into a table.</summary>
    /// <exception cref="Model.Errors.DataFolderException">The file is of a newer version.</exception>
    public static MetadataLog Open(IFileSystem files, string folder, MetadataTable table)
    {
        var log = new RecordLog(files, folder, MetadataFile.Name, MinRewriteBytes);
        if (log.TryReadAll() is not { } bytes)
        {
            return new MetadataLog(log);
        }

        int damagedBytes = MetadataFile.Decode(bytes, log.FilePath, table);
        if (damagedBytes > 0)
        {
            return new MetadataLog(log) { DamagedBytes = damagedBytes }; // the next write makes it whole
        }

        log.Continue(bytes.Length, contentBytes: bytes.Length);
        return new MetadataLog(log);
    }

    /// <summary>Writes entries; they are on disk when this returns.</summary>
    /// <param name="changed">Those that changed since the last call.</param>
    /// <param name="all">All there are.</param>
    /// <exception cref="IOException">The disk refuses; the next call writes everything.</exception>
    public void Write(IReadOnlyList<MetadataEntry> changed, Func<IReadOnlyList<MetadataEntry>> all)
    {
        if (_log.NeedsRewrite || !_log.TryAppend(MetadataFile.EncodeRecords(changed, _log.LengthBytes)))
        {
            Rewrite(all());
        }
    }

    /// <summary>Writes the file anew, with these entries alone.</summary>
    public void Rewrite(IReadOnlyList<MetadataEntry> all) => _log.Rewrite(MetadataFile.Encode(all));

    /// <summary>Closes the file; everything written is on disk already.</summary>
    public void Dispose() => _log.Dispose();
}
