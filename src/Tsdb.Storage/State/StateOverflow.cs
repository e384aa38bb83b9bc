using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.State;

/// <summary>
/// Keeps state records in reserved space while a full disk keeps them out of the WAL (docs/formats/state-records.md#state-records). Not thread-safe.
/// </summary>
internal sealed class StateOverflow
{
    public const string Name = "STATE.overflow";

    private const int BytesPerRecord = 64; // about a removal
    private const int MaxContentBytes = 512 << 10;

    private readonly IFileSystem _files;
    private readonly string _directory;
    private readonly string _path;
    private readonly ReservedFile _reserved;

    public StateOverflow(IFileSystem files, string directory)
    {
        (_files, _directory, _path) = (files, directory, Path.Combine(directory, Name));
        _reserved = new ReservedFile(files, Path.Combine(directory, "STATE.reserve"), ReservedFile.MinBytes);
        Exists = files.FileExists(_path);
        StateFormat.General.Decode(files.TryReadWhole(_path), _path, Records.AddRange); // the check of all state files has logged any corruption
    }

    /// <summary>The records in the file, which are newer than all others.</summary>
    public List<StateRecord> Records { get; } = [];

    public bool Exists { get; private set; }

    /// <summary>Reserves space for the removal of a number of records.</summary>
    public void Reserve(long count) => _reserved.Ensure(Math.Min(MaxContentBytes, count * BytesPerRecord));

    public bool IsDiskFull(Exception failure) => failure.InnerException is IOException error && _files.IsDiskFull(error);

    /// <summary>Adds records durably; returns false if they do not fit.</summary>
    public bool TryAdd(StateRecord[] records)
    {
        byte[] bytes = StateFormat.General.Encode([.. Records, .. records]); // starts with the present bytes, so a torn write harms none
        string path = Exists ? _path : _path + ".tmp";
        if (!Exists && !_reserved.TryTake(path, bytes.Length))
        {
            return false;
        }

        using (IWritableFile file = _files.OpenForWriting(path))
        {
            if (bytes.Length > file.LengthBytes)
            {
                return false;
            }

            file.Write(0, bytes);
            file.Sync();
        }

        if (!Exists)
        {
            _files.Rename(path, _path);
            Exists = true;
        }

        _files.SyncDirectory(_directory);
        Records.AddRange(records);
        return true;
    }

    /// <summary>Deletes the file, once the WAL has its records.</summary>
    public void Delete()
    {
        _files.DeleteFile(_path);
        _files.SyncDirectory(_directory);
        Records.Clear();
        Exists = false;
    }
}
