using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>The deleted time ranges by slot. Single writer, lock-free readers.</summary>
/// <remarks>Series are written together, so a deletion of many series mostly records the same few ranges. Equal histories share one object.</remarks>
internal sealed class DeletedTimes
{
    private const int PageBits = 6; // small pages, because deleted slots are often far apart

    private readonly Dictionary<(HiddenTimes? Before, TimeRange Added), HiddenTimes> _recent = []; // writer only
    private HiddenTimes?[]?[] _pages = []; // replaced atomically by the writer when it grows

    /// <summary>The deleted ranges of a series; null if none.</summary>
    public HiddenTimes? Of(uint slot)
    {
        HiddenTimes?[]?[] pages = Volatile.Read(ref _pages);
        uint page = slot >> PageBits;
        return page < (uint)pages.Length && Volatile.Read(ref pages[page]) is { } times ? Volatile.Read(ref times[slot & ((1 << PageBits) - 1)]) : null;
    }

    public void Add(uint slot, TimeRange range)
    {
        uint page = slot >> PageBits;
        if (page >= (uint)_pages.Length)
        {
            HiddenTimes?[]?[] larger = new HiddenTimes?[Math.Max((int)page + 1, _pages.Length * 2)][];
            _pages.CopyTo(larger, 0);
            Volatile.Write(ref _pages, larger);
        }

        if (_pages[page] is not { } times)
        {
            times = new HiddenTimes?[1 << PageBits];
            Volatile.Write(ref _pages[page], times);
        }

        ref HiddenTimes? deleted = ref times[slot & ((1 << PageBits) - 1)];
        Volatile.Write(ref deleted, Shared(deleted, range));
    }

    private HiddenTimes Shared(HiddenTimes? before, TimeRange range)
    {
        const int maxRecent = 256;
        if (_recent.TryGetValue((before, range), out HiddenTimes? shared))
        {
            return shared;
        }

        if (_recent.Count >= maxRecent)
        {
            _recent.Clear();
        }

        return _recent[(before, range)] = before is null ? HiddenTimes.Of(range) : before.With(Shared(null, range));
    }
}
