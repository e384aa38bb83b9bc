using Tsdb.Codecs.Bits;
using Tsdb.Model.Collections;

namespace Tsdb.Storage.Head.Series;

/// <summary>An append-only arena of byte strings of any length. Strings never move and live as long as the arena.</summary>
/// <remarks>
/// Single writer, lock-free readers: a string is readable once its address has been published. An address has the page number + 1 in the upper 32 bits, so that
/// 0 means null, and the offset in the lower 32. Each string is prefixed with its varint length.
/// </remarks>
internal sealed class ByteArena
{
    private const int PageBytes = 128 * 1024; // large enough for the large object heap, where it is never copied

    private byte[][] _pages = new byte[4][]; // replaced atomically by the writer when it grows
    private int _pageCount;
    private int _used = PageBytes; // in the last page

    /// <summary>Keeps a copy of <paramref name="bytes"/> and returns its address, which is never 0. Writer only.</summary>
    public ulong Add(ReadOnlySpan<byte> bytes)
    {
        int needed = Varint.LengthOf((ulong)bytes.Length) + bytes.Length;
        if (needed > PageBytes - _used)
        {
            AddPage(Math.Max(needed, PageBytes));
        }

        int start = _used;
        Span<byte> free = _pages[_pageCount - 1].AsSpan(start);
        int lengthBytes = Varint.Write(free, (ulong)bytes.Length);
        bytes.CopyTo(free[lengthBytes..]);
        _used += needed;
        return ((ulong)_pageCount << 32) | (uint)start;
    }

    /// <summary>The string at an address that <see cref="Add"/> returned.</summary>
    public ReadOnlySpan<byte> this[ulong address]
    {
        get
        {
            byte[] page = Volatile.Read(ref _pages)[(int)(address >> 32) - 1];
            int position = (int)(uint)address;
            Varint.TryReadCount(page, ref position, int.MaxValue, out int length);
            return page.AsSpan(position, length);
        }
    }

    /// <summary>Prefetches the start of a string, so that the cache misses of several strings overlap.</summary>
    public void Prefetch(ulong address) => CpuCache.Prefetch(in Volatile.Read(ref _pages)[(int)(address >> 32) - 1][(int)(uint)address]);

    private void AddPage(int sizeBytes)
    {
        if (_pageCount == _pages.Length)
        {
            byte[][] larger = new byte[_pageCount * 2][];
            _pages.CopyTo(larger, 0);
            Volatile.Write(ref _pages, larger);
        }

        _pages[_pageCount++] = GC.AllocateUninitializedArray<byte>(sizeBytes);
        _used = 0;
    }
}
