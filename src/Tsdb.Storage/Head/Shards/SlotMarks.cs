using System.Runtime.CompilerServices;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Head.Shards;

/// <summary>
/// Tracks for each series slot the WAL generation of its last use, and whether the current generation has its SERIES record. Guarded by the shard lock unless
/// noted otherwise.
/// </summary>
/// <remarks>
/// A slot's mark is 2 * generation, plus 1 if it was logged, so starting a generation clears all logged flags in O(1). An unused slot has no mark.
/// </remarks>
internal sealed class SlotMarks
{
    private const int PageBits = 12;
    private const int PageSlots = 1 << PageBits;

    private volatile uint[]?[] _pages = new uint[]?[16]; // replaced atomically when it grows
    private List<uint>? _reactivated; // slots that were idle per _idleBelow and have been used since; null when not watching
    private uint _idleBelow;

    /// <summary>The number of the current generation.</summary>
    public uint Generation { get; private set; } = 1;

    /// <summary>Starts a generation in which no slot is logged.</summary>
    public void BeginGeneration() => Generation++;

    /// <summary>Marks a slot as used and logged; returns true when it was not logged in this generation.</summary>
    public bool TryMark(uint slot)
    {
        uint logged = (Generation * 2) + 1;
        ref uint mark = ref MarkOf(slot);
        if (mark == logged)
        {
            return false;
        }

        Raise(ref mark, slot, logged);
        return true;
    }

    /// <summary>Returns the number of slots at the start of a span that are logged in this generation.</summary>
    public int CountLogged(ReadOnlySpan<uint> slots)
    {
        uint logged = (Generation * 2) + 1;
        uint[]?[] pages = _pages;
        for (int i = 0; i < slots.Length; i++)
        {
            uint page = slots[i] >> PageBits;
            if (page >= (uint)pages.Length || pages[page] is not { } marks || marks[slots[i] & (PageSlots - 1)] != logged)
            {
                return i;
            }
        }

        return slots.Length;
    }

    /// <summary>Marks a slot as used.</summary>
    public void Touch(uint slot)
    {
        ref uint mark = ref MarkOf(slot);
        if (mark < Generation * 2)
        {
            Raise(ref mark, slot, Generation * 2);
        }
    }

    /// <summary>
    /// Returns true if a slot was last used before a generation. Any thread may call it after <see cref="WatchIdle"/>: if the result is stale, the slot is
    /// among the reactivated ones.
    /// </summary>
    public bool IsIdle(uint slot, uint generation)
    {
        uint[]?[] pages = _pages;
        int page = (int)(slot >> PageBits);
        return page >= pages.Length || Volatile.Read(ref pages[page]) is not { } marks
            || Volatile.Read(ref marks[slot & (PageSlots - 1)]) < generation * 2;
    }

    /// <summary>Starts recording the reactivation of slots that were last used before a generation, or never.</summary>
    public void WatchIdle(uint generation)
    {
        _reactivated = [];
        _idleBelow = generation * 2;
    }

    /// <summary>Takes the slots reactivated since <see cref="WatchIdle"/> or the last call.</summary>
    public List<uint> TakeReactivated()
    {
        List<uint> reactivated = _reactivated!;
        _reactivated = [];
        return reactivated;
    }

    /// <summary>Stops the recording started by <see cref="WatchIdle"/> and frees pages whose slots are all idle.</summary>
    public void EndWatch()
    {
        uint[]?[] pages = _pages;
        for (int page = 0; page < pages.Length; page++)
        {
            if (pages[page] is { } marks && !marks.AsSpan().ContainsAnyInRange(_idleBelow, uint.MaxValue))
            {
                pages[page] = null;
            }
        }

        _reactivated = null;
    }

    private void Raise(ref uint mark, uint slot, uint value)
    {
        if (mark < _idleBelow)
        {
            _reactivated?.Add(slot);
        }

        Volatile.Write(ref mark, value);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ref uint MarkOf(uint slot)
    {
        int page = (int)(slot >> PageBits);
        uint[] marks = page < _pages.Length && _pages[page] is { } existing ? existing : AddPage(page);
        return ref marks[slot & (PageSlots - 1)];
    }

    /// <summary>Adds the slots logged in this generation.</summary>
    public void CopyLogged(SlotSet slots)
    {
        uint logged = (Generation * 2) + 1;
        for (int page = 0; page < _pages.Length; page++)
        {
            ReadOnlySpan<uint> marks = _pages[page];
            for (int i = 0; i < marks.Length; i++)
            {
                if (marks[i] == logged)
                {
                    slots.Add(((uint)page << PageBits) + (uint)i);
                }
            }
        }
    }

    private uint[] AddPage(int page)
    {
        uint[]?[] pages = _pages;
        if (page >= pages.Length)
        {
            Array.Resize(ref pages, Math.Max(page + 1, pages.Length * 2));
            _pages = pages;
        }

        uint[] marks = new uint[PageSlots];
        Volatile.Write(ref pages[page], marks);
        return marks;
    }
}
