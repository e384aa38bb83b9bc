namespace Tsdb.Storage.Head.Memtable;

/// <summary>Enumerates the slots that have samples, in ascending order.</summary>
/// <remarks>Lock-free; slots added concurrently may be skipped. The caller must hold the memtable while enumerating.</remarks>
internal unsafe struct SlotWalk(SkipList list)
{
    private uint _node; // the first of the current slot

    public readonly uint Current => list.At(_node)->Series;

    public bool MoveNext()
    {
        uint next = list.After(_node);
        while (next != 0 && _node != 0 && list.At(next)->Series == Current)
        {
            next = list.After(next);
        }

        _node = next;
        return next != 0;
    }

    public readonly SlotWalk GetEnumerator() => this;
}
