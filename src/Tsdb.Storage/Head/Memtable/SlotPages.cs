using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>One <typeparamref name="T"/> for each of a shard's series by slot, in pages of native memory that never move.</summary>
/// <remarks>Single writer. A reader sees everything added before the series was published to it.</remarks>
internal sealed unsafe class SlotPages<T>(NativeArena arena)
    where T : unmanaged
{
    private const int PageBits = 8;
    private const uint PageMask = (1u << PageBits) - 1;

    private nint[] _pages = new nint[16]; // 0 = page not allocated; replaced atomically by the writer when it grows

    /// <summary>Returns the item of a slot, allocating a zeroed page if needed. Writer only.</summary>
    /// <param name="slot">The series' slot.</param>
    /// <param name="cursor">The cursor to allocate a new page from.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public T* GetOrAdd(uint slot, ref NativeArena.Cursor cursor)
    {
        nint[] pages = _pages;
        uint page = slot >> PageBits;
        nint items = page < (uint)pages.Length ? pages[page] : 0;
        if (items == 0)
        {
            items = AddPage(page, ref cursor);
        }

        return (T*)items + (slot & PageMask);
    }

    /// <summary>Returns the item of a slot; null if its page is not allocated.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public T* Find(uint slot)
    {
        nint[] pages = Volatile.Read(ref _pages);
        uint page = slot >> PageBits;
        nint items = page < (uint)pages.Length ? Volatile.Read(ref pages[page]) : 0;
        return items == 0 ? null : (T*)items + (slot & PageMask);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private nint AddPage(uint page, ref NativeArena.Cursor cursor)
    {
        int pageBytes = sizeof(T) << PageBits;
        byte* items = arena.At(arena.Allocate(ref cursor, pageBytes, Math.Max(sizeof(T), NativeArena.UnitBytes)));
        NativeMemory.Clear(items, (nuint)pageBytes);
        if (page >= (uint)_pages.Length)
        {
            nint[] larger = new nint[Math.Max((int)page + 1, _pages.Length * 2)];
            _pages.CopyTo(larger, 0);
            Volatile.Write(ref _pages, larger);
        }

        Volatile.Write(ref _pages[page], (nint)items);
        return (nint)items;
    }
}
