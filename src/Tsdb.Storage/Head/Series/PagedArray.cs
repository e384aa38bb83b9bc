using System.Runtime.CompilerServices;
using Tsdb.Model.Collections;

namespace Tsdb.Storage.Head.Series;

/// <summary>An array indexed by <see cref="uint"/> that grows by pages and may have holes. Items never move.</summary>
/// <remarks>
/// Single writer, lock-free readers. Pages and the page directory are published atomically, so a reader finds any item whose index was published after it. The
/// caller publishes the items themselves.
/// </remarks>
/// <typeparam name="T">The item type; unmanaged, so that the GC never scans the pages.</typeparam>
internal sealed class PagedArray<T>
    where T : unmanaged
{
    /// <summary>The number of items in a page; they are contiguous.</summary>
    public const int PageLength = 1 << PageBits;

    private const int PageBits = 10;

    private volatile T[]?[] _pages = []; // replaced atomically by the writer when it grows; pages are never removed

    /// <summary>The exclusive upper bound of the indexes in all pages.</summary>
    public long Limit => (long)_pages.Length << PageBits;

    /// <summary>The item at <paramref name="index"/>, which must have been added.</summary>
    public ref T this[uint index] => ref _pages[index >> PageBits]![index & (PageLength - 1)];

    /// <summary>The item at <paramref name="index"/> or a null reference when its page was never added.</summary>
    public ref T Find(uint index)
    {
        ReadOnlySpan<T> page = PageOf(index);
        return ref page.IsEmpty ? ref Unsafe.NullRef<T>() : ref Unsafe.AsRef(in page[(int)(index & (PageLength - 1))]);
    }

    /// <summary>Prefetches an existing item, so that the cache misses of several items overlap.</summary>
    public void Prefetch(uint index) => CpuCache.Prefetch(in this[index]);

    /// <summary>The page that holds <paramref name="index"/>, from its first item on; empty when it was never added.</summary>
    public ReadOnlySpan<T> PageOf(uint index)
    {
        T[]?[] pages = _pages;
        uint page = index >> PageBits;
        return page < (uint)pages.Length ? pages[page] : [];
    }

    /// <summary>The item at <paramref name="index"/>, zero when it is new. Writer only.</summary>
    public ref T Add(uint index)
    {
        T[]?[] pages = _pages;
        uint page = index >> PageBits;
        if (page >= (uint)pages.Length)
        {
            pages = new T[]?[Math.Max((int)page + 1, _pages.Length + (_pages.Length / 2))];
            _pages.CopyTo(pages, 0);
            _pages = pages;
        }

        if (pages[page] is null)
        {
            Volatile.Write(ref pages[page], new T[PageLength]);
        }

        return ref pages[page]![index & (PageLength - 1)];
    }
}
