using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Errors;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>The payload of a section of a mapped file. Reads are bounds-checked; invalid data is reported as corruption.</summary>
/// <remarks>Borrowed from the mapping. Safe for concurrent use.</remarks>
internal sealed unsafe class Section
{
    private readonly byte* _data;
    private readonly int _lengthBytes;
    private readonly string _path;
    private readonly long _offsetBytes;

    /// <summary>Views a payload; the caller has checked that the bytes are mapped.</summary>
    public Section(byte* data, int lengthBytes, string path, long offsetBytes)
    {
        _data = data;
        _lengthBytes = lengthBytes;
        _path = path;
        _offsetBytes = offsetBytes;
    }

    /// <summary>Returns a section with a copy of a payload, which lives as long as the section.</summary>
    public static Section CopyOf(ReadOnlySpan<byte> payload)
    {
        byte[] copy = GC.AllocateUninitializedArray<byte>(payload.Length, pinned: true);
        payload.CopyTo(copy);
        return new Section((byte*)Unsafe.AsPointer(ref MemoryMarshal.GetArrayDataReference(copy)), copy.Length, "memory", 0) { Copy = copy };
    }

    /// <summary>The payload.</summary>
    public ReadOnlySpan<byte> Bytes => new(_data, _lengthBytes);

    /// <summary>The payload's length.</summary>
    public int LengthBytes => _lengthBytes;

    [SuppressMessage("Style", "IDE0052", Justification = "It keeps the bytes alive.")]
    private byte[]? Copy { get; init; }

    /// <summary>The 4 bytes at an offset.</summary>
    public uint UInt32At(int offset) => BinaryPrimitives.ReadUInt32LittleEndian(FieldAt(offset, sizeof(uint)));

    /// <summary>The 8 bytes at an offset.</summary>
    public ulong UInt64At(int offset) => BinaryPrimitives.ReadUInt64LittleEndian(FieldAt(offset, sizeof(ulong)));

    /// <summary>Returns a cursor at an offset within the section.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public SectionCursor CursorAt(uint offset) => offset < (uint)_lengthBytes ? new SectionCursor(this, (int)offset) : throw PastTheEnd(offset);

    /// <summary>Creates the exception for corruption at an offset of the payload.</summary>
    public CorruptionException Corruption(int offset, string detail) => new(_path, _offsetBytes + offset, detail);

    /// <summary>Throws a corruption error if a format invariant does not hold.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Require([DoesNotReturnIf(false)] bool condition, int offset, string detail)
    {
        if (!condition)
        {
            throw Corruption(offset, detail);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> FieldAt(int offset, int lengthBytes) => (long)(uint)offset + lengthBytes <= _lengthBytes
        ? new ReadOnlySpan<byte>(_data + offset, lengthBytes)
        : throw Corruption(offset, "a field extends past the end of the section");

    private CorruptionException PastTheEnd(uint offset) => Corruption(0, $"offset {offset} is past the end of the section");
}
