using System.IO.Hashing;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Labels;

/// <summary>Assigns sequential numbers to canonical label sets. Lookups do not allocate. Not thread-safe.</summary>
/// <remarks>
/// The sets are packed into pages and indexed by a chained hash table, so thousands of them are only a few GC objects. The memory is charged until the query
/// ends, because tables live as long as their plan.
/// </remarks>
internal sealed class LabelNumbers
{
    private const int FirstCount = 8;
    private const int FirstPageBytes = 512;
    private const int MaxPageBytes = 32 << 10; // each new page doubles the total size, up to this page size
    private const int BytesPerEntry = 28;          // with its bucket

    // A per-process seed prevents hash flooding.
    private static readonly long Seed = HashCode.Combine(0);

    private readonly QueryBudget _budget;
    private Entry[] _entries = [];
    private int[] _buckets = []; // the first number of each chain, plus 1; same length as the entries, a power of two
    private byte[] _page = [];
    private int _pageUsed;
    private long _pageBytes; // of all pages

    /// <summary>Creates an empty table that is charged to <paramref name="budget"/>.</summary>
    public LabelNumbers(QueryBudget budget) => _budget = budget;

    /// <summary>The number of label sets.</summary>
    public int Count { get; private set; }

    /// <summary>The label set with a number.</summary>
    public ReadOnlySpan<byte> this[int number]
    {
        get
        {
            ref readonly Entry entry = ref _entries[number];
            return entry.Page.AsSpan(entry.Start, entry.Length);
        }
    }

    /// <summary>The number of a label set, or -1.</summary>
    public int Find(ReadOnlySpan<byte> canonical) => Count == 0 ? -1 : Find(canonical, HashOf(canonical));

    /// <summary>Returns the number of a label set, adding it if needed. A new set gets the previous value of <see cref="Count"/>.</summary>
    public int FindOrAdd(ReadOnlySpan<byte> canonical)
    {
        uint hash = HashOf(canonical);
        int number = Count == 0 ? -1 : Find(canonical, hash);
        return number >= 0 ? number : Add(canonical, hash);
    }

    private static uint HashOf(ReadOnlySpan<byte> canonical) => (uint)XxHash3.HashToUInt64(canonical, Seed);

    private int Find(ReadOnlySpan<byte> canonical, uint hash)
    {
        int number = _buckets[hash & (uint)(_buckets.Length - 1)] - 1;
        while (number >= 0 && (_entries[number].Hash != hash || !this[number].SequenceEqual(canonical)))
        {
            number = _entries[number].Next;
        }

        return number;
    }

    private int Add(ReadOnlySpan<byte> canonical, uint hash)
    {
        if (Count == _entries.Length)
        {
            Grow();
        }

        if (canonical.Length > _page.Length - _pageUsed)
        {
            AddPage(canonical.Length);
        }

        canonical.CopyTo(_page.AsSpan(_pageUsed));
        _entries[Count] = new Entry { Page = _page, Start = _pageUsed, Length = canonical.Length, Hash = hash };
        _pageUsed += canonical.Length;
        Link(Count);
        return Count++;
    }

    private void Link(int number)
    {
        ref Entry entry = ref _entries[number];
        ref int bucket = ref _buckets[entry.Hash & (uint)(_buckets.Length - 1)];
        entry.Next = bucket - 1;
        bucket = number + 1;
    }

    private void Grow()
    {
        int count = Math.Max(FirstCount, _entries.Length * 2);
        _budget.Take(0, (count - _entries.Length) * (long)BytesPerEntry);
        Array.Resize(ref _entries, count);
        _buckets = new int[count];
        for (int number = 0; number < Count; number++)
        {
            Link(number);
        }
    }

    private void AddPage(int neededBytes)
    {
        int bytes = Math.Max(neededBytes, (int)Math.Clamp(_pageBytes, FirstPageBytes, MaxPageBytes));
        _budget.Take(0, bytes);
        _pageBytes += bytes;
        _page = GC.AllocateUninitializedArray<byte>(bytes);
        _pageUsed = 0;
    }

    private struct Entry
    {
        public byte[] Page;
        public int Start;
        public int Length;
        public uint Hash;
        public int Next; // in the chain, or -1
    }
}
