namespace Tsdb.Query.Caching;

/// <summary>Keeps range query results within a memory limit, evicting the least recently used. Safe for concurrent use.</summary>
/// <param name="maxBytes">The memory limit.</param>
internal sealed class ResultCache(long maxBytes)
{
    private readonly Lock _gate = new(); // guards all fields; no other lock is taken inside it
    private readonly Dictionary<CacheKey, LinkedListNode<Entry>> _entries = [];
    private readonly LinkedList<Entry> _byUse = []; // most recently used first
    private long _heldBytes;
    private long _hits;
    private long _misses;

    /// <summary>The size of the largest result to keep: one query must not evict all others, and its values must fit one array.</summary>
    public long MaxEntryBytes { get; } = Math.Min(maxBytes / 2, int.MaxValue);

    /// <summary>The current statistics.</summary>
    public QueryCacheStatistics Statistics
    {
        get
        {
            lock (_gate)
            {
                return new QueryCacheStatistics(_hits, _misses, _heldBytes);
            }
        }
    }

    /// <summary>Returns the result of a key and marks it as used; null if there is none.</summary>
    public CachedResult? Find(in CacheKey key)
    {
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out LinkedListNode<Entry>? node))
            {
                return null;
            }

            _byUse.Remove(node);
            _byUse.AddFirst(node);
            return node.Value.Result;
        }
    }

    /// <summary>Adds or replaces the result of a key. Its size must not exceed <see cref="MaxEntryBytes"/>.</summary>
    public void Set(in CacheKey key, CachedResult result, long sizeBytes)
    {
        lock (_gate)
        {
            Drop(key);
            while (_heldBytes + sizeBytes > maxBytes)
            {
                Drop(_byUse.Last!.Value.Key);
            }

            _entries.Add(key, _byUse.AddFirst(new Entry(key, result, sizeBytes)));
            _heldBytes += sizeBytes;
        }
    }

    /// <summary>Removes the result of a key, if there is one.</summary>
    public void Remove(in CacheKey key)
    {
        lock (_gate)
        {
            Drop(key);
        }
    }

    /// <summary>Counts a query as a hit or a miss.</summary>
    public void Count(bool isHit)
    {
        lock (_gate)
        {
            (isHit ? ref _hits : ref _misses)++;
        }
    }

    private void Drop(in CacheKey key)
    {
        if (_entries.Remove(key, out LinkedListNode<Entry>? node))
        {
            _byUse.Remove(node);
            _heldBytes -= node.Value.SizeBytes;
        }
    }

    private readonly record struct Entry(CacheKey Key, CachedResult Result, long SizeBytes);
}
