namespace Tsdb.Storage.Head.Memtable;

/// <summary>An object for some of the slots. Single writer, lock-free readers.</summary>
internal sealed class SlotObjects<T>
    where T : class
{
    private const int PageBits = 6; // small pages, because deleted slots are often far apart
    private const uint PageMask = (1u << PageBits) - 1;

    private T?[]?[] _pages = []; // replaced atomically by the writer when it grows

    /// <summary>The object of a series; null if none.</summary>
    public T? Of(uint slot)
    {
        T?[]?[] pages = Volatile.Read(ref _pages);
        uint page = slot >> PageBits;
        return page < (uint)pages.Length && Volatile.Read(ref pages[page]) is { } items ? Volatile.Read(ref items[slot & PageMask]) : null;
    }

    public void Set(uint slot, T item)
    {
        uint page = slot >> PageBits;
        if (page >= (uint)_pages.Length)
        {
            T?[]?[] larger = new T?[Math.Max((int)page + 1, _pages.Length * 2)][];
            _pages.CopyTo(larger, 0);
            Volatile.Write(ref _pages, larger);
        }

        if (_pages[page] is not { } items)
        {
            items = new T?[1 << PageBits];
            Volatile.Write(ref _pages[page], items);
        }

        Volatile.Write(ref items[slot & PageMask], item);
    }
}
