using Tsdb.Model.Files;

namespace Tsdb.Testing.Files;

/// <summary>A handle for writing an in-memory file.</summary>
internal sealed class MemoryWritableFile(InMemoryFileSystem files, string path, MemoryFileHandle handle) : IWritableFile
{
    private bool _isDisposed;

    public string Path => path;

    public long LengthBytes
    {
        get
        {
            lock (files.Gate)
            {
                return handle.File.Length;
            }
        }
    }

    public bool IsInPlace => files.IsInPlace(path, handle.File);

    public void Write(long offsetBytes, ReadOnlySpan<byte> bytes)
    {
        lock (files.Gate)
        {
            NotifyBeforeCall(FileCall.Write);
            handle.File.Write(offsetBytes, bytes);
        }
    }

    public void SetLength(long lengthBytes)
    {
        lock (files.Gate)
        {
            files.Rules.CheckLength(handle.File, path, lengthBytes);
            NotifyBeforeCall(FileCall.SetLength);
            handle.File.SetLength(lengthBytes);
        }
    }

    public void Reserve(long lengthBytes)
    {
        lock (files.Gate)
        {
            if (lengthBytes > handle.File.Length)
            {
                SetLength(lengthBytes);
            }
        }
    }

    public void Sync()
    {
        lock (files.Gate)
        {
            NotifyBeforeCall(FileCall.Sync);
            handle.File.Sync();
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        handle.Dispose();
    }

    private void NotifyBeforeCall(FileCall call)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        files.NotifyBeforeCall(call, path);
    }
}
