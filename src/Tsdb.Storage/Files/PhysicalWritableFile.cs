using Microsoft.Win32.SafeHandles;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>An operating system file open for writing. Not thread-safe.</summary>
internal sealed class PhysicalWritableFile : IWritableFile
{
    private readonly SafeFileHandle _handle;

    /// <summary>Takes ownership of an open handle.</summary>
    public PhysicalWritableFile(string path, SafeFileHandle handle)
    {
        Path = path;
        _handle = handle;
        LengthBytes = RandomAccess.GetLength(handle);
    }

    /// <inheritdoc/>
    public string Path { get; }

    /// <inheritdoc/>
    public long LengthBytes { get; private set; }

    /// <inheritdoc/>
    public bool IsInPlace => FileIdentity.IsAtPath(_handle, Path);

    /// <inheritdoc/>
    public void Write(long offsetBytes, ReadOnlySpan<byte> bytes)
    {
        try
        {
            RandomAccess.Write(_handle, bytes, offsetBytes);
        }
        catch (UnauthorizedAccessException denied)
        {
            throw SystemErrors.ToIOException(denied);
        }

        LengthBytes = Math.Max(LengthBytes, offsetBytes + bytes.Length);
    }

    /// <inheritdoc/>
    public void SetLength(long lengthBytes)
    {
        SystemErrors.Translated(() => RandomAccess.SetLength(_handle, lengthBytes));
        LengthBytes = lengthBytes;
    }

    /// <inheritdoc/>
    public void Reserve(long lengthBytes)
    {
        if (lengthBytes > LengthBytes && Preallocator.TryExtend(_handle, Path, LengthBytes, lengthBytes - LengthBytes))
        {
            LengthBytes = lengthBytes;
        }
    }

    /// <inheritdoc/>
    public bool TryKeepPlace() => CopyOnWrite.TryDisable(_handle);

    /// <inheritdoc/>
    public void Sync() => DiskSync.SyncFile(_handle, Path);

    /// <inheritdoc/>
    public void Dispose() => _handle.Dispose();
}
