using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.SeriesKeys;

/// <summary>Remembers the keys that a series limit has rejected, because agents send them again and again. Not thread-safe.</summary>
/// <remarks>
/// Rejected series are unlimited in number, so they must not enter the caches of stored ones. All instances share one direct-mapped table of fixed size. A
/// digest includes the state of the limit, so no entry is ever removed.
/// </remarks>
internal sealed class RejectedKeys
{
    private const int SlotCount = 1 << 18;

    private static long[]? s_slots; // allocated at the first rejection

    private ISeriesLimit? _limit;
    private FullLimit? _full;
    private UInt128 _scope;
    private bool _isChecked;

    /// <summary>True if the limit was reached at its first use since <see cref="Reset"/>.</summary>
    public bool IsFull
    {
        get
        {
            if (!_isChecked)
            {
                (_isChecked, _full) = (true, _limit?.FindFull());
                _scope = _full is null ? default : KeyDigest.ScopeOf(MemoryMarshal.AsBytes<long>([_full.Owner, _full.Series, _full.Forgettings]));
            }

            return _full is not null;
        }
    }

    /// <summary>Starts a request, or a piece of one, with its appender; null to remember nothing.</summary>
    public void Reset(IAppender? appender) => (_limit, _full, _isChecked) = (appender as ISeriesLimit, null, false);

    /// <summary>Returns true, and counts its series as rejected, if a key was rejected before. Requires <see cref="IsFull"/>.</summary>
    public bool Rejects(ReadOnlySpan<byte> key, UInt128 scope, int series, [NotNullWhen(true)] out string? reason)
    {
        KeyDigest digest = KeyDigest.Of(key, scope ^ _scope);
        reason = s_slots is { } slots && Volatile.Read(ref slots[SlotOf(digest)]) == (long)digest.Low ? _full!.Reason : null;
        if (reason is not null)
        {
            _limit!.CountRejected(series);
        }

        return reason is not null;
    }

    /// <summary>Returns true if the appender gave a reason because of the limit that <see cref="IsFull"/> has found.</summary>
    public bool IsLimit(string? reason) => _full is not null && ReferenceEquals(reason, _full.Reason);

    /// <summary>Remembers a key whose series the limit has all rejected.</summary>
    public void Add(ReadOnlySpan<byte> key, UInt128 scope)
    {
        KeyDigest digest = KeyDigest.Of(key, scope ^ _scope);
        Volatile.Write(ref LazyInitializer.EnsureInitialized(ref s_slots, () => new long[SlotCount])[SlotOf(digest)], (long)digest.Low);
    }

    private static int SlotOf(KeyDigest digest) => (int)(digest.High >> 32) & (SlotCount - 1);
}
