using Tsdb.Model.Errors;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Windows;

/// <summary>Numbers the windows that have points, so that empty windows cost nothing.</summary>
internal sealed class WindowSlots(StatementContext context)
{
    private const int EntryBytes = 40;

    private readonly List<long> _startsNs = [];
    private Dictionary<long, int>? _slots; // only once the starts are out of order
    private int _next;

    public int Count => _startsNs.Count;

    public long this[int slot] => _startsNs[slot];

    public static void CheckCount(long windows, StatementContext context)
    {
        if (windows > context.MaxBuckets)
        {
            throw new LimitExceededException(
                $"GROUP BY time gives a series at least {windows} windows", context.MaxBuckets, nameof(InfluxQLOptions.MaxBuckets));
        }
    }

    /// <summary>Returns a window's slot. A new window gets the next one.</summary>
    public int Of(long startNs)
    {
        // The series of a group mostly have the same windows, in the same order.
        int slot = _next < Count && _startsNs[_next] == startNs ? _next : Find(startNs);
        _next = slot + 1;
        return slot;
    }

    /// <summary>The slots in time order.</summary>
    public IEnumerable<int> Ascending() => _slots is null ? Enumerable.Range(0, Count) : Enumerable.Range(0, Count).OrderBy(slot => _startsNs[slot]);

    private int Find(long startNs)
    {
        if (_slots is null && Count > 0 && startNs <= _startsNs[^1])
        {
            if (_startsNs.BinarySearch(startNs) is >= 0 and int found)
            {
                return found;
            }

            context.Budget.Take((long)EntryBytes * Count);
            _slots = _startsNs.Index().ToDictionary(start => start.Item, start => start.Index);
        }

        if (_slots is not null)
        {
            if (!_slots.TryAdd(startNs, Count))
            {
                return _slots[startNs];
            }

            context.Budget.Take(EntryBytes);
        }

        CheckCount(Count + 1, context);
        context.Add(_startsNs, startNs);
        return Count - 1;
    }
}
