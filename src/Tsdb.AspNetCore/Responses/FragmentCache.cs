using System.Collections.Concurrent;
using Tsdb.AspNetCore.Json;
using Tsdb.Model.Placement;

namespace Tsdb.AspNetCore.Responses;

/// <summary>Keeps the compressed JSON of runs of points within a memory limit. Safe for concurrent use.</summary>
/// <remarks>
/// The key is the content of a run, so an entry is never stale. When the young generation has half of the memory, the old one is dropped with the entries that
/// were not used meanwhile.
/// </remarks>
/// <param name="maxBytes">The memory limit.</param>
internal sealed class FragmentCache(long maxBytes)
{
    private const int BytesPerEntry = 144; // besides the compressed text

    private readonly Lock _gate = new(); // guards additions
    private volatile ConcurrentDictionary<Key, GzipFragment> _young = [];
    private volatile ConcurrentDictionary<Key, GzipFragment> _old = [];
    private long _youngBytes;

    /// <summary>The number of points that a generation holds, at a typical size.</summary>
    public long MaxPoints => maxBytes / 2 / 16;

    /// <summary>Returns the fragment of a run, or null.</summary>
    public GzipFragment? Find(in Key key) =>
        _young.TryGetValue(key, out GzipFragment fragment) ? fragment : _old.TryGetValue(key, out fragment) ? Add(key, fragment) : null;

    /// <summary>Adds the fragment of a run, and returns it.</summary>
    public GzipFragment Add(in Key key, GzipFragment fragment)
    {
        int bytes = BytesPerEntry + fragment.Bits.Length;
        lock (_gate)
        {
            if ((_youngBytes += bytes) > maxBytes / 2)
            {
                (_old, _young, _youngBytes) = (_young, [], bytes);
            }

            return _young[key] = fragment;
        }
    }

    /// <summary>Identifies a run of points.</summary>
    /// <param name="Tenant">The tenant.</param>
    /// <param name="FirstMs">The time of the first step.</param>
    /// <param name="StepMs">The distance between steps.</param>
    /// <param name="Presence">A bit for each step that has a value.</param>
    /// <param name="Values">The hash of the values.</param>
    public readonly record struct Key(TenantId Tenant, long FirstMs, long StepMs, uint Presence, UInt128 Values);
}
