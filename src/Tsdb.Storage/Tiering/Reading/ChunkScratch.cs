using System.Runtime.InteropServices;
using Tsdb.Model.Reading;

namespace Tsdb.Storage.Tiering.Reading;

/// <summary>Native memory for the tiered chunks of the series that is being read. Not thread-safe.</summary>
/// <param name="account">Is charged for the memory; may be null.</param>
internal sealed unsafe class ChunkScratch(IMemoryAccount? account) : IDisposable
{
    private const int MinSlabBytes = 64 << 10;

    private readonly List<(nint Start, int LengthBytes)> _slabs = [];
    private int _slab;
    private int _usedBytes; // of that slab

    /// <summary>Returns memory that stays valid until <see cref="Reset"/>.</summary>
    public byte* Allocate(int lengthBytes)
    {
        while (_slab < _slabs.Count && _slabs[_slab].LengthBytes - _usedBytes < lengthBytes)
        {
            (_slab, _usedBytes) = (_slab + 1, 0);
        }

        if (_slab == _slabs.Count)
        {
            int slabBytes = Math.Max(lengthBytes, MinSlabBytes << Math.Min(_slabs.Count, 6));
            account?.Take(slabBytes);
            _slabs.Add(((nint)NativeMemory.Alloc((nuint)slabBytes), slabBytes));
        }

        _usedBytes += lengthBytes;
        return (byte*)_slabs[_slab].Start + _usedBytes - lengthBytes;
    }

    /// <summary>Makes all memory available again.</summary>
    public void Reset() => (_slab, _usedBytes) = (0, 0);

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach ((nint start, int lengthBytes) in _slabs)
        {
            NativeMemory.Free((void*)start);
            account?.Give(lengthBytes);
        }

        _slabs.Clear();
        Reset();
    }
}
