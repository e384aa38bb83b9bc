using System.Runtime.CompilerServices;
using Tsdb.Model.Files;

namespace Tsdb.Testing.Files;

/// <summary>A pinned copy of a file's content. Access after disposal throws, where a real mapping would crash the process.</summary>
internal sealed unsafe class MemoryMapping : IMappedFile
{
    private readonly MemoryFileHandle _handle;
    private byte[]? _pinned;

    public MemoryMapping(ReadOnlySpan<byte> bytes, MemoryFileHandle handle)
    {
        _handle = handle;
        // One byte more than needed, so that an empty file has an address too.
        _pinned = GC.AllocateUninitializedArray<byte>(bytes.Length + 1, pinned: true);
        bytes.CopyTo(_pinned);
        LengthBytes = bytes.Length;
    }

    public long LengthBytes { get; }

    public byte* Pointer
    {
        get
        {
            ObjectDisposedException.ThrowIf(_pinned is null, this);
            return (byte*)Unsafe.AsPointer(ref _pinned[0]);
        }
    }

    public void Dispose()
    {
        _pinned = null;
        _handle.Dispose();
    }
}
