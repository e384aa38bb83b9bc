using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Manifests;

/// <summary>
/// The log of what counts in a data folder: blocks, needed log segments, shards. An edit is on disk when <see cref="Append"/> returns.
/// </summary>
/// <remarks>Edits are appended until the file is large, then the whole state is written as one. Not thread-safe: one caller at a time.</remarks>
internal sealed class Manifest : IDisposable
{
    private const int MinRewriteBytes = 64 << 10;

    private readonly RecordLog _log;

    private Manifest(RecordLog log, ManifestState state)
    {
        _log = log;
        State = state;
    }

    /// <summary>What counts now.</summary>
    public ManifestState State { get; private set; }

    /// <summary>Opens the MANIFEST of a data folder whose lock the caller holds; creates it in a new one.</summary>
    /// <exception cref="CorruptionException">The file is damaged, or its last edit was not finished.</exception>
    /// <exception cref="DataFolderException">The file is missing though the folder is not empty, or of a newer version.</exception>
    public static Manifest Open(IFileSystem files, string folder)
    {
        var log = new RecordLog(files, folder, ManifestFile.Name, MinRewriteBytes, ReservedFile.LeastBytes);
        if (log.TryReadAll() is not { } bytes)
        {
            RefuseOtherData(files, folder);
            log.Rewrite(ManifestFile.Encode(ManifestState.Empty.ToEdit()));
            return new Manifest(log, ManifestState.Empty);
        }

        ManifestState state = ManifestFile.Decode(bytes, log.FilePath, out int lengthBytes);
        if (bytes.AsSpan(lengthBytes).ContainsAnyExcept((byte)0)) // zeros are room for further edits
        {
            throw new CorruptionException(
                log.FilePath, lengthBytes, $"its last {bytes.Length - lengthBytes} bytes are no whole edit, as after a stop while one was written");
        }

        log.Continue(lengthBytes, ManifestFile.Encode(state.ToEdit()).Length);
        return new Manifest(log, state);
    }

    /// <summary>The file's bytes; null when there is none. Changes nothing.</summary>
    public static byte[]? ReadBytes(IFileSystem files, string folder) => new RecordLog(files, folder, ManifestFile.Name, MinRewriteBytes).TryReadAll();

    /// <summary>Writes the MANIFEST of a folder that is complete but for it, and makes both durable: from then on it is a data folder.</summary>
    /// <exception cref="IOException">The disk refuses.</exception>
    public static void Create(IFileSystem files, string folder, ManifestEdit content)
    {
        using var log = new RecordLog(files, folder, ManifestFile.Name, MinRewriteBytes);
        log.Rewrite(ManifestFile.Encode(content));
    }

    /// <summary>Reads what a MANIFEST says without opening it: its folder may be in use, and its last edit be under way.</summary>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    /// <exception cref="DataFolderException">There is none, or it is of a newer version.</exception>
    public static ManifestState Read(IFileSystem files, string folder)
    {
        return ReadBytes(files, folder) is { } bytes
            ? ManifestFile.Decode(bytes, Path.Combine(folder, ManifestFile.Name), out _)
            : throw new DataFolderException(folder, $"{folder} holds no {ManifestFile.Name}: it is no data folder.");
    }

    /// <summary>As <see cref="Read"/>; null where that fails.</summary>
    public static ManifestState? TryRead(IFileSystem files, string folder)
    {
        try
        {
            return Read(files, folder);
        }
        catch (Exception error) when (error is CorruptionException or DataFolderException)
        {
            return null;
        }
    }

    /// <summary>Records an edit. When it throws, <see cref="State"/> is as before, and the edit may or may not be found after a restart.</summary>
    /// <exception cref="ArgumentException">The edit contradicts the state.</exception>
    /// <exception cref="IOException">The disk refuses.</exception>
    public void Append(ManifestEdit edit)
    {
        ManifestState next = State.With(edit);
        if (_log.NeedsRewrite || next.HasTenants != State.HasTenants || !_log.TryAppend(ManifestRecord.Encode(edit, _log.LengthBytes)))
        {
            _log.Rewrite(ManifestFile.Encode(next.ToEdit()));
        }

        State = next;
    }

    /// <summary>Closes the file; everything appended is on disk already.</summary>
    public void Dispose() => _log.Dispose();

    private static void RefuseOtherData(IFileSystem files, string folder)
    {
        if (files.FileExists(new DataFolder(folder).RestoreMark))
        {
            throw new DataFolderException(
                folder, $"The data folder {folder} was being filled from a backup, and that was interrupted: run `tsdb restore` again, and it goes on.");
        }

        foreach (string name in (string[])["blocks", "wal"])
        {
            string data = Path.Combine(folder, name);
            if (files.DirectoryExists(data) && files.List(data).Count > 0)
            {
                throw new DataFolderException(
                    folder, $"The folder {folder} holds no {ManifestFile.Name}, and in {name} something that is none of a data folder: is it another "
                        + "program's?");
            }
        }
    }
}
