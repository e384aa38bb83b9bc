using Microsoft.Win32.SafeHandles;
using Tsdb.Model.Files;

#pragma warning disable RS0030 // this directory implements IFileSystem on the operating system; all other code uses the interface

namespace Tsdb.Storage.Files;

/// <summary>The operating system's file system. Stateless and safe for concurrent use.</summary>
/// <remarks>
/// Files are opened in shared mode, so that an open file can be renamed and deleted on every system. The engine coordinates writers, and <see cref="TryLock"/>
/// guards a data directory. On Windows, renaming a directory with open files, replacing an open file, and deleting a mapped file still fail.
/// </remarks>
internal sealed class PhysicalFileSystem : IFileSystem
{
    private const FileShare Sharing = FileShare.ReadWrite | FileShare.Delete;

    /// <summary>The shared instance.</summary>
    public static PhysicalFileSystem Instance { get; } = new();

    /// <inheritdoc/>
    public void CreateDirectory(string path) => SystemErrors.Translated(() => OwnerPermissions.CreateDirectory(path));

    /// <inheritdoc/>
    public void CreatePrivateDirectory(string path) => SystemErrors.Translated(() => OwnerPermissions.CreatePrivateDirectory(path));

    /// <inheritdoc/>
    void IFileSystem.CreateDirectoryLike(string path, string model) => SystemErrors.Translated(() => OwnerPermissions.CreateDirectoryLike(path, model));

    /// <inheritdoc/>
    bool IFileSystem.IsOpenToOthers(string directory) => SystemErrors.Translated(() => OwnerPermissions.IsOpenToOthers(directory));

    /// <inheritdoc/>
    void IFileSystem.CloseToOthers(string path) => OwnerPermissions.CloseToOthers(path);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => Directory.Exists(path);

    /// <inheritdoc/>
    public bool FileExists(string path) => File.Exists(path);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory)
    {
        string[] names = SystemErrors.Translated(() => Directory.GetFileSystemEntries(directory));
        for (int i = 0; i < names.Length; i++)
        {
            names[i] = Path.GetFileName(names[i]);
        }

        Array.Sort(names, StringComparer.Ordinal);
        return names;
    }

    /// <inheritdoc/>
    public IWritableFile CreateFile(string path)
    {
        // Only a stream can be created with given permissions.
        SystemErrors.Translated(() => OwnerPermissions.CreateFile(path, FileMode.CreateNew, FileAccess.Write, Sharing).Dispose());
        return OpenForWriting(path);
    }

    /// <inheritdoc/>
    public IWritableFile OpenForWriting(string path) =>
        new PhysicalWritableFile(path, Open(path, FileMode.Open, FileAccess.Write));

    /// <inheritdoc/>
    public IReadableFile OpenForReading(string path)
    {
        try
        {
            return new PhysicalReadableFile(path, Open(path, FileMode.Open, FileAccess.Read));
        }
        catch (IOException error) when (SystemErrors.IsUnreadable(error))
        {
            throw new UnreadableException(path, 0, error);
        }
    }

    /// <inheritdoc/>
    long IFileSystem.LengthOf(string path) => new FileInfo(path).Length;

    /// <inheritdoc/>
    DateTimeOffset IFileSystem.LastWriteTimeOf(string path) => File.GetLastWriteTimeUtc(path);

    /// <inheritdoc/>
    string IFileSystem.FingerprintOf(string directory) => FileIdentity.FingerprintOf(directory);

    /// <inheritdoc/>
    string IFileSystem.MountOf(string directory) => FileIdentity.MountOf(directory);

    /// <inheritdoc/>
    bool IFileSystem.IsMountPoint(string directory) => FileIdentity.IsMountPoint(directory);

    /// <inheritdoc/>
    (long FreeBytes, long TotalBytes)? IFileSystem.SpaceOf(string directory)
    {
        try
        {
            var drive = new DriveInfo(Path.GetFullPath(directory));
            return (drive.AvailableFreeSpace, drive.TotalSize);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null; // a network share is not a drive
        }
    }

    /// <inheritdoc/>
    public bool TryLink(string path, string newPath) => HardLink.TryCreate(path, newPath);

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        if (OperatingSystem.IsWindows())
        {
            RetryingRename.Run(() => Move(from, to), SystemErrors.MayBeInUseOnWindows, Sleep);
        }
        else
        {
            Move(from, to);
        }
    }

    /// <inheritdoc/>
    public void DeleteFile(string path)
    {
        try
        {
            SystemErrors.Translated(() => File.Delete(path));
        }
        catch (DirectoryNotFoundException)
        {
            // By contract, deleting a missing file is a no-op, even if its directory is missing.
        }
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        try
        {
            SystemErrors.Translated(() => Directory.Delete(path, recursive: true));
        }
        catch (DirectoryNotFoundException)
        {
            // A missing directory is a no-op, as in DeleteFile.
        }
    }

    /// <inheritdoc/>
    public void SyncDirectory(string path) => DiskSync.SyncDirectory(path);

    /// <inheritdoc/>
    public IDisposable? TryLock(string path) => PhysicalFileLock.TryTake(path);

    /// <inheritdoc/>
    IDisposable? IFileSystem.TryLockReadOnly(string path) => PhysicalFileLock.TryTake(path, FileAccess.Read);

    /// <inheritdoc/>
    public bool IsDiskFull(IOException error) => SystemErrors.IsDiskFull(error);

    private static SafeFileHandle Open(string path, FileMode mode, FileAccess access) =>
        SystemErrors.Translated(() => File.OpenHandle(path, mode, access, Sharing));

    private static void Sleep(TimeSpan time)
    {
        using var never = new ManualResetEventSlim();
        never.Wait(time);
    }

    private static void Move(string from, string to) => SystemErrors.Translated(() =>
    {
        if (Directory.Exists(from))
        {
            Directory.Move(from, to);
        }
        else
        {
            File.Move(from, to, overwrite: true);
        }
    });
}
