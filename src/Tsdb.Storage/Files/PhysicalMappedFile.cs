using System.IO.MemoryMappedFiles;
using Microsoft.Win32.SafeHandles;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>A read-only mapping of a whole file. The pointer is acquired once, so reads have no overhead.</summary>
/// <remarks>An unreadable page reads as zeros and is counted (<see cref="MappedPageGuard"/>).</remarks>
internal sealed unsafe class PhysicalMappedFile : IMappedFile
{
    private readonly MemoryMappedFile? _file; // null: an empty file cannot be mapped
    private readonly MemoryMappedViewAccessor? _view;
    private readonly int _guard = -1;
    private byte* _pointer;

    /// <summary>Maps the first <paramref name="lengthBytes"/> of a file. The caller retains ownership of the handle.</summary>
    public PhysicalMappedFile(SafeFileHandle handle, long lengthBytes)
    {
        LengthBytes = lengthBytes;
        if (lengthBytes == 0)
        {
            return;
        }

        _file = MemoryMappedFile.CreateFromFile(handle, mapName: null, lengthBytes, MemoryMappedFileAccess.Read, HandleInheritability.None, leaveOpen: true);
        try
        {
            _view = _file.CreateViewAccessor(0, lengthBytes, MemoryMappedFileAccess.Read);
            _view.SafeMemoryMappedViewHandle.AcquirePointer(ref _pointer);
            _guard = MappedPageGuard.Register(_pointer, lengthBytes);
        }
        catch
        {
            _view?.Dispose();
            _file.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public long LengthBytes { get; }

    /// <inheritdoc/>
    public byte* Pointer => _pointer;

    /// <inheritdoc/>
    public long LostPages => MappedPageGuard.LostPagesOf(_guard);

    /// <inheritdoc/>
    public void ReleasePages()
    {
        if (_pointer is not null)
        {
            MemoryAdvice.ReleaseMapped(_pointer, LengthBytes);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_pointer is null)
        {
            return;
        }

        MappedPageGuard.Unregister(_guard);
        _pointer = null;
        _view!.SafeMemoryMappedViewHandle.ReleasePointer();
        _view.Dispose();
        _file!.Dispose();
    }
}
