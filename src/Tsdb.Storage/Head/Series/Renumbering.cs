using System.Runtime.CompilerServices;

namespace Tsdb.Storage.Head.Series;

/// <summary>Maps a subset of one table's numbers to dense new numbers, in insertion order. Not thread-safe.</summary>
internal sealed class Renumbering
{
    private readonly PagedArray<uint> _newNumbers = new(); // by former number: the new one + 1; 0 when it was not added
    private readonly List<uint> _former = [];

    /// <summary>The former numbers, indexed by new number.</summary>
    public IReadOnlyList<uint> Former => _former;

    /// <summary>Adds a number; returns true if it is new.</summary>
    public bool Add(uint former)
    {
        ref uint entry = ref _newNumbers.Add(former);
        if (entry != 0)
        {
            return false;
        }

        _former.Add(former);
        entry = (uint)_former.Count;
        return true;
    }

    /// <summary>The new number; <see cref="uint.MaxValue"/> when it was not added.</summary>
    public uint Find(uint former)
    {
        ref uint entry = ref _newNumbers.Find(former);
        return Unsafe.IsNullRef(ref entry) ? uint.MaxValue : entry - 1;
    }
}
