using System.Runtime.CompilerServices;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Lists the samples that a memtable gains while readers watch it, so that they can hide those of later epochs (<see cref="LaterSamples"/>).</summary>
/// <remarks>
/// The writer logs a sample before it becomes visible, and never waits for a reader. A lane only grows at its end, so one entry covers all that an epoch
/// adds to it. Pages are linked forward, and are garbage once every reader has passed them. Nothing is logged while no reader watches.
/// </remarks>
internal sealed unsafe class AdditionLog
{
    /// <summary>The <see cref="Entry.Part"/> of float leaves. Lower ones are lanes.</summary>
    public const byte FloatLeaves = ShardMemtable.RankCount - 1;

    /// <summary>The <see cref="Entry.Part"/> of opaque leaves.</summary>
    public const byte OpaqueLeaves = FloatLeaves + 1;

    /// <summary>The <see cref="Entry.Part"/> of an entry whose time is the epoch of the entries after it.</summary>
    public const byte EpochStart = OpaqueLeaves + 1;

    private const int PageLength = 1024;
    private const long Unwatched = long.MaxValue;
    private const ushort LastStamp = ushort.MaxValue; // covers nothing, since a reused stamp would match the lanes of an earlier epoch

    private readonly Lock _gate = new(); // guards _starts; only readers take it
    private readonly List<long> _starts = [];
    private volatile Page _last = new(0, []);
    private long _oldestStart = Unwatched;
    private long _count;
    private long _epoch = -1; // of the last entry
    private ushort _stamp; // changes with that epoch
    private bool _isLogging;

    /// <summary>The number of entries so far.</summary>
    public long Count => Volatile.Read(ref _count);

    /// <summary>The most memory that the readers keep alive.</summary>
    public long RetainedBytes => Math.Max(0, Count - Volatile.Read(ref _oldestStart)) * Unsafe.SizeOf<Entry>();

    /// <summary>Starts a batch. Writer only.</summary>
    public void Begin(long epoch)
    {
        _isLogging = Volatile.Read(ref _oldestStart) != Unwatched;
        if (_isLogging && epoch != _epoch)
        {
            (_epoch, _stamp) = (epoch, (ushort)Math.Min(_stamp + 1, LastStamp));
            Add(slot: 0, EpochStart, epoch);
        }
    }

    /// <summary>Returns true if the next sample of a lane needs no entry. Writer only.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Covers(SeriesHot* lane) => !_isLogging || (lane->AdditionStamp == _stamp && _stamp != LastStamp);

    /// <summary>Logs a sample that is about to become the newest of a lane. Writer only.</summary>
    public void AddToLane(SeriesHot* hot, uint slot, int lane, long timestampNs)
    {
        if (!Covers(hot))
        {
            Add(slot, (byte)lane, timestampNs);
            hot->AdditionStamp = _stamp;
        }
    }

    /// <summary>Logs a sample that is about to be inserted. Writer only.</summary>
    public void Add(uint slot, byte part, long timestampNs)
    {
        if (!_isLogging)
        {
            return;
        }

        Page page = _last;
        if (_count == page.End)
        {
            page = page.Next = new Page(_count, new Entry[PageLength]);
            _last = page;
        }

        page.Entries[_count - page.Start] = new Entry(timestampNs, slot, part);
        Volatile.Write(ref _count, _count + 1);
    }

    /// <summary>Starts logging for a reader, which must call <see cref="Unwatch"/>.</summary>
    /// <returns>The index of the reader's first entry, and a page at or before it.</returns>
    public (Page Page, long Start) Watch()
    {
        lock (_gate)
        {
            (Page page, long start) = (_last, Count);
            _starts.Add(start);
            Volatile.Write(ref _oldestStart, _starts[0]);
            return (page, start);
        }
    }

    public void Unwatch(long start)
    {
        lock (_gate)
        {
            _starts.Remove(start);
            Volatile.Write(ref _oldestStart, _starts.Count > 0 ? _starts[0] : Unwatched);
        }
    }

    internal readonly record struct Entry(long TimeNs, uint Slot, byte Part);

    /// <summary>The entries from an index on.</summary>
    internal sealed class Page(long start, Entry[] entries)
    {
        public long Start => start;

        public long End => start + entries.Length;

        public Entry[] Entries => entries;

        public Page? Next { get; set; }
    }
}
