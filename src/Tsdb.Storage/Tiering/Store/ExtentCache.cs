using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>Caches extents of tiered chunks in one file, and evicts the least recently used. Safe for concurrent use.</summary>
/// <remarks>
/// The table is only in memory, so the cache starts empty and has no crash states. If the disk fails or is full, the file is deleted, and a few slots in
/// memory take its place for a while.
/// </remarks>
internal sealed class ExtentCache : IDisposable
{
    private const int SlotsPerGrowth = 256; // between checks of the free disk space

    private static readonly TimeSpan RetryDiskAfter = TimeSpan.FromMinutes(10);

    private readonly IFileSystem _files;
    private readonly string _path;
    private readonly TierOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _writeGate = new(); // held during writes; before _gate
    private readonly Lock _gate = new(); // guards the table
    private readonly Dictionary<ExtentId, LinkedListNode<Entry>> _entries = [];
    private readonly LinkedList<Entry> _byUse = []; // the most recently used first
    private readonly Stack<long> _free = []; // guarded by _writeGate, as are the following fields
    private CacheSlots? _slots; // null until the first extent
    private long _slotCount;
    private long _failedAt;
    private bool _isDisposed;

    /// <summary>Creates an empty cache.</summary>
    public ExtentCache(IFileSystem files, string path, TierOptions options, TimeProvider time, ILogger log) =>
        (_files, _path, _options, _time, _log) = (files, path, options, time, log);

    /// <summary>The bytes of the slots in use.</summary>
    public long SizeBytes => Volatile.Read(ref _slotCount) * TierStore.ExtentBytes;

    /// <summary>The size up to which the cache can grow now.</summary>
    public long LimitBytes => Math.Min(_options.CacheBytes / TierStore.ExtentBytes, _slots?.Capacity ?? long.MaxValue) * TierStore.ExtentBytes;

    /// <summary>Returns true if an extent is cached, and marks it as used.</summary>
    public bool Touch(ExtentId extent) => Use(extent) is not null;

    /// <summary>Copies bytes of an extent; false if it is not cached.</summary>
    public bool TryRead(ExtentId extent, int offsetBytes, Span<byte> into)
    {
        if (Use(extent) is not { } entry)
        {
            return false;
        }

        try
        {
            entry.Slots.Read(entry.Slot, offsetBytes, into);
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException)
        {
            lock (_writeGate)
            {
                if (entry.Slots == _slots)
                {
                    FallBackToMemory(failure);
                }
            }
        }

        // The checksum of a chunk would not reveal that the slot now has an intact chunk of another block.
        Interlocked.MemoryBarrier();
        return !entry.IsEvicted;
    }

    /// <summary>Caches an extent, unless it is cached.</summary>
    public void Add(ExtentId extent, ReadOnlySpan<byte> bytes)
    {
        lock (_writeGate)
        {
            if (_isDisposed || Touch(extent))
            {
                return;
            }

            try
            {
                if (_slots is null || (!_slots.IsOnDisk && _time.GetElapsedTime(_failedAt) > RetryDiskAfter))
                {
                    Clear();
                    _slots = new CacheSlots(_files, _path);
                }

                Store(_slots, extent, bytes);
            }
            catch (IOException failure)
            {
                Store(FallBackToMemory(failure), extent, bytes);
            }
        }
    }

    /// <summary>Forgets an extent whose bytes may be corrupt.</summary>
    public void Remove(ExtentId extent)
    {
        lock (_writeGate)
        {
            lock (_gate)
            {
                if (_entries.TryGetValue(extent, out LinkedListNode<Entry>? node))
                {
                    _free.Push(Evict(node));
                }
            }
        }
    }

    /// <summary>Deletes the file that a crash has left. The caller must hold the data directory's lock.</summary>
    public void DeleteFile()
    {
        try
        {
            _files.DeleteFile(_path);
        }
        catch (IOException)
        {
            // Creating the next file deletes it, or reports the failure.
        }
    }

    /// <summary>Deletes the file, if this cache has created one.</summary>
    public void Dispose()
    {
        lock (_writeGate)
        {
            _isDisposed = true;
            Clear();
        }
    }

    private Entry? Use(ExtentId extent)
    {
        lock (_gate)
        {
            if (_entries.TryGetValue(extent, out LinkedListNode<Entry>? node) && node != _byUse.First)
            {
                _byUse.Remove(node);
                _byUse.AddFirst(node);
            }

            return node?.Value;
        }
    }

    private void Store(CacheSlots slots, ExtentId extent, ReadOnlySpan<byte> bytes)
    {
        var entry = new Entry(extent, slots, TakeSlot(slots));
        slots.Write(entry.Slot, bytes);
        lock (_gate)
        {
            _entries.Add(extent, _byUse.AddFirst(entry));
        }
    }

    private long TakeSlot(CacheSlots slots)
    {
        if (_free.TryPop(out long free))
        {
            return free;
        }

        // The WAL needs the disk more than the cache does.
        bool isCheckDue = slots.IsOnDisk && _slotCount > 0 && _slotCount % SlotsPerGrowth == 0;
        if (SizeBytes < LimitBytes && (!isCheckDue || _options.HasRoomFor((long)SlotsPerGrowth * TierStore.ExtentBytes)))
        {
            return Interlocked.Increment(ref _slotCount) - 1;
        }

        lock (_gate)
        {
            return Evict(_byUse.Last!);
        }
    }

    private long Evict(LinkedListNode<Entry> node)
    {
        node.Value.IsEvicted = true;
        _entries.Remove(node.Value.Extent);
        _byUse.Remove(node);
        return node.Value.Slot;
    }

    private CacheSlots FallBackToMemory(Exception failure)
    {
        Clear();
        _failedAt = _time.GetTimestamp();
        TierLog.CacheFailed(_log, _path, failure.Message);
        return _slots = new CacheSlots();
    }

    private void Clear()
    {
        lock (_gate)
        {
            while (_byUse.Last is { } node)
            {
                Evict(node);
            }
        }

        _free.Clear();
        Volatile.Write(ref _slotCount, 0);
        if (Interlocked.Exchange(ref _slots, null) is { IsOnDisk: true } slots)
        {
            slots.Dispose();
            DeleteFile();
        }
    }

    private sealed class Entry(ExtentId extent, CacheSlots slots, long slot)
    {
        public volatile bool IsEvicted; // set before the slot is written again

        public ExtentId Extent => extent;

        public CacheSlots Slots => slots;

        public long Slot => slot;
    }
}

/// <summary>Identifies an extent of tiered chunks.</summary>
/// <param name="Block">The block's id in the tier.</param>
/// <param name="Number">The extent's offset in <c>chunks.dat</c>, divided by the extent size.</param>
internal readonly record struct ExtentId(BlockId Block, long Number);
