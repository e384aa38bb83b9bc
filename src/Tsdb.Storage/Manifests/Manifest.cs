using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Manifests;

/// <summary>
/// The edit log of a data directory's live state: blocks, needed WAL segments and shards. An edit is durable when <see cref="Append"/> returns.
/// </summary>
/// <remarks>Edits are appended until the file is large; it is then rewritten as a single edit. Not thread-safe.</remarks>
internal sealed class Manifest : IDisposable
{
    private const int MinRewriteBytes = 64 << 10;

    private readonly RecordLog _log;

    private Manifest(RecordLog log, ManifestState state)
    {
        _log = log;
        State = state;
    }

    /// <summary>The current state.</summary>
    public ManifestState State { get; private set; }

    /// <summary>Opens the MANIFEST, or creates it in a new data directory. The caller must hold the directory lock.</summary>
    /// <exception cref="CorruptionException">The file is corrupt, or its last edit is incomplete.</exception>
    /// <exception cref="DataFolderException">The file is missing from a non-empty directory, or has a newer format version.</exception>
    public static Manifest Open(IFileSystem files, string directory)
    {
        var log = new RecordLog(files, directory, ManifestFile.Name, MinRewriteBytes, ReservedFile.MinBytes);
        if (log.TryReadAll() is not { } bytes)
        {
            RejectForeignData(files, directory);
            log.Rewrite(ManifestFile.Encode(ManifestState.Empty.ToEdit()));
            return new Manifest(log, ManifestState.Empty);
        }

        ManifestState state = ManifestFile.Decode(bytes, log.FilePath, out int lengthBytes);
        if (bytes.AsSpan(lengthBytes).ContainsAnyExcept((byte)0)) // zeros are preallocated space
        {
            throw new CorruptionException(
                log.FilePath, lengthBytes, $"its last {bytes.Length - lengthBytes} bytes are an incomplete edit, possibly from an interrupted write");
        }

        CheckFile.TryRead(files, log.FilePath)?.RequireInLog(bytes, log.FilePath);
        log.OpenForAppend(lengthBytes, ManifestFile.Encode(state.ToEdit()).Length);
        return new Manifest(log, state);
    }

    /// <summary>Reads the file without modifying it; null if it does not exist.</summary>
    public static byte[]? ReadBytes(IFileSystem files, string directory) => new RecordLog(files, directory, ManifestFile.Name, MinRewriteBytes).TryReadAll();

    /// <summary>Durably writes the MANIFEST of an otherwise complete directory, which makes it a data directory.</summary>
    /// <exception cref="IOException">The disk write failed.</exception>
    public static void Create(IFileSystem files, string directory, ManifestEdit content)
    {
        using var log = new RecordLog(files, directory, ManifestFile.Name, MinRewriteBytes);
        log.Rewrite(ManifestFile.Encode(content));
    }

    /// <summary>Reads the state without opening the MANIFEST for writing. The directory may be in use, and the last edit in flight.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">The file is missing or has a newer format version.</exception>
    public static ManifestState Read(IFileSystem files, string directory)
    {
        return ReadBytes(files, directory) is { } bytes
            ? ManifestFile.Decode(bytes, Path.Combine(directory, ManifestFile.Name), out _)
            : throw new DataFolderException(directory, $"{directory} is not a data directory: it has no {ManifestFile.Name}.");
    }

    /// <summary>Like <see cref="Read"/>, but returns null on failure.</summary>
    public static ManifestState? TryRead(IFileSystem files, string directory)
    {
        try
        {
            return Read(files, directory);
        }
        catch (Exception error) when (error is CorruptionException or DataFolderException)
        {
            return null;
        }
    }

    /// <summary>Commits an edit. If it throws, <see cref="State"/> is unchanged, and the edit may or may not be present after a restart.</summary>
    /// <exception cref="ArgumentException">The edit contradicts the state.</exception>
    /// <exception cref="IOException">The disk write failed.</exception>
    public void Append(ManifestEdit edit)
    {
        ManifestState next = State.With(edit);
        if (_log.NeedsRewrite || next.Version != State.Version || !_log.TryAppend(ManifestRecord.Encode(edit, _log.LengthBytes)))
        {
            _log.Rewrite(ManifestFile.Encode(next.ToEdit()));
        }

        State = next;
    }

    /// <summary>Closes the file. All edits are already durable.</summary>
    public void Dispose() => _log.Dispose();

    // Other databases number their WAL segments too.
    private static bool LooksLikeData(string name) =>
        BlockNames.IsBlock(name) || DataDirectory.IsWalShard(name) || (name.Length >= 8 && name.StartsWith('0') && name.All(char.IsAsciiDigit));

    private static void RejectForeignData(IFileSystem files, string directory)
    {
        if (files.FileExists(new DataDirectory(directory).RestoreMarker))
        {
            throw new DataFolderException(
                directory, $"A restore into the data directory {directory} was interrupted: run `tsdb restore` again to resume it.");
        }

        foreach (string name in (string[])["blocks", "wal"])
        {
            string data = Path.Combine(directory, name);
            if (files.DirectoryExists(data) && files.List(data).Any(LooksLikeData))
            {
                throw new DataFolderException(
                    directory,
                    $"The directory {directory} has no {ManifestFile.Name}, and {name} contains unrecognized files. It may belong to another program.");
            }
        }
    }
}
