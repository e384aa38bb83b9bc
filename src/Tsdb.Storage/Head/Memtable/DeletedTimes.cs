using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>The deleted time ranges by slot. Single writer, lock-free readers.</summary>
/// <remarks>Series are written together, so a deletion of many series mostly records the same few ranges. Equal histories share one object.</remarks>
internal sealed class DeletedTimes
{
    private readonly Dictionary<(HiddenTimes? Before, TimeRange Added), HiddenTimes> _recent = []; // writer only
    private readonly SlotObjects<HiddenTimes> _bySlot = new();

    /// <summary>The deleted ranges of a series; null if none.</summary>
    public HiddenTimes? Of(uint slot) => _bySlot.Of(slot);

    public void Add(uint slot, TimeRange range) => _bySlot.Set(slot, Shared(Of(slot), range));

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
