using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.State;

/// <summary>Writes the state to its files, so that the WAL before it can go. Thread-safe.</summary>
/// <remarks>A file may be newer than the start of the replay, which then ends with the same records. It is never newer than the durable WAL.</remarks>
/// <param name="state">The state.</param>
/// <param name="formats">The files, ending with that of all other kinds.</param>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory, whose lock the caller holds.</param>
/// <param name="log">The server log.</param>
internal sealed class StateCheckpoints(StateLog state, StateFormat[] formats, IFileSystem files, DataDirectory directory, ILogger log)
{
    private readonly Lock _gate = new(); // guards the files; taken before the state's lock
    private readonly Dictionary<StateFormat, long> _written = []; // the versions in the files

    /// <summary>Reads the files. A damaged one is copied to the quarantine, and replaced by the next checkpoint.</summary>
    /// <exception cref="DataFolderException">A file has a newer format version.</exception>
    public void Load(Func<string, bool> isDamaged)
    {
        foreach (StateFormat format in formats)
        {
            string path = Path.Combine(directory.Path, format.Name);
            byte[]? bytes = files.TryReadWhole(path);
            var records = new List<StateRecord>();
            int unreadBytes = bytes is null ? 0 : format.Decode(bytes, path, records.AddRange);
            state.Apply(isDamaged(format.Name) ? records.Where(StateFormat.IsSalvageable) : records);
            _written[format] = unreadBytes > 0 || (bytes is not null && isDamaged(format.Name)) ? -1 : VersionOf(format);
            if (bytes is not null && isDamaged(format.Name))
            {
                Try(() => QuarantinedCopy.Save(files, directory, format.Name, bytes));
            }
            else if (unreadBytes > 0)
            {
                StorageLog.StateFileTorn(log, path, unreadBytes);
            }
            else if (bytes is not null && CheckFile.TryRead(files, path) is null)
            {
                Try(() => WriteCheck(files, path, bytes)); // it came from a resync or an earlier release
            }
        }
    }

    /// <summary>Writes the files whose records have changed.</summary>
    /// <param name="alsoUnchanged">True to write all from memory, so that a copy for another node cannot spread corruption.</param>
    /// <exception cref="IOException">A file could not be written.</exception>
    /// <exception cref="UnavailableException">The WAL is not writable.</exception>
    public void Write(bool alsoUnchanged = false)
    {
        lock (_gate)
        {
            foreach (StateFormat format in formats)
            {
                if (VersionOf(format) is var version && (version != _written[format] || (alsoUnchanged && version > 0)))
                {
                    StateRecord[] records = [.. KindsOf(format).SelectMany(state.List)];
                    state.SyncAsync(CancellationToken.None).GetAwaiter().GetResult();
                    Replace(files, directory.Path, format, records);
                    _written[format] = version;
                }
            }
        }
    }

    /// <summary>Like <see cref="Write"/> where the WAL is kept anyway, so that a failure is only logged.</summary>
    public void TryWrite() => Try(() => Write());

    /// <summary>Atomically replaces one file.</summary>
    public static void Replace(IFileSystem files, string directory, StateFormat format, IEnumerable<StateRecord> records)
    {
        byte[] bytes = format.Encode(records);
        using (var file = new RecordLog(files, directory, format.Name, minRewriteBytes: 0))
        {
            file.Rewrite(bytes);
        }

        WriteCheck(files, Path.Combine(directory, format.Name), bytes);
    }

    // Durably, so that a truncated or older file is noticed even after a power loss.
    private static void WriteCheck(IFileSystem files, string path, byte[] bytes)
    {
        using var check = new CheckFile(files, path);
        check.Write(FileCheck.OfContent(bytes.AsSpan(0, RecordFormat.ValidLength(bytes))));
        check.Sync();
        files.SyncDirectory(Path.GetDirectoryName(path)!);
    }

    private IEnumerable<StateKind> KindsOf(StateFormat format) => state.Kinds.Where(kind => formats.First(other => (other.Kind ?? kind) == kind) == format);

    private long VersionOf(StateFormat format) => KindsOf(format).Sum(kind => state.Read(kind, table => table.Version));

    private void Try(Action write)
    {
        try
        {
            write();
        }
        catch (Exception failure) when (failure is UnavailableException or IOException or UnauthorizedAccessException)
        {
            StorageLog.StateFileNotSaved(log, directory.Path, failure.Message);
        }
    }
}
