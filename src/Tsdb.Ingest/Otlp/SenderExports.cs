using System.Collections.Concurrent;
using System.IO.Hashing;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>
/// Remembers when each resource exported last. An SDK gives all series of an instrument one start time, so only this shows when a new one began. Thread-safe.
/// </summary>
internal sealed class SenderExports
{
    private const int MaxSenders = 100_000;

    private readonly ConcurrentDictionary<(TenantId, ulong), Sender> _senders = [];
    private int _count;

    /// <summary>Returns the sender of a resource.</summary>
    public Sender Of(TenantId tenant, ReadOnlySpan<byte> resource)
    {
        (TenantId, ulong) key = (tenant, XxHash3.HashToUInt64(resource));
        if (_senders.TryGetValue(key, out Sender? known))
        {
            return known;
        }

        if (Interlocked.Increment(ref _count) % MaxSenders == 0)
        {
            _senders.Clear(); // most have ended by now, and the others are known again after two exports
        }

        return _senders.GetOrAdd(key, new Sender());
    }

    /// <summary>The stored exports of one resource.</summary>
    internal sealed class Sender
    {
        private const long SameExportMs = 100; // the points of one export differ a little in time, and may come in several requests
        private const long LongestExportMs = 1000;

        private readonly Lock _gate = new();
        private long _firstMs;
        private long _previousMs;
        private long _lastMs;
        private bool _isUnfinished;

        /// <summary>Begins a request. Returns true if the one before it was not stored, or is still running.</summary>
        public bool Begin() => Interlocked.Exchange(ref _isUnfinished, true);

        /// <summary>Records that a request was stored, with the time of its newest point.</summary>
        public void Finish(long timeMs)
        {
            lock (_gate)
            {
                _isUnfinished = false;
                if (timeMs - _lastMs >= SameExportMs)
                {
                    (_firstMs, _previousMs, _lastMs) = (_firstMs == 0 ? timeMs : _firstMs, _lastMs, timeMs);
                }
            }
        }

        /// <summary>Returns the time of the export before a point, or 0. The first one that was seen may lack some of its requests.</summary>
        public (long TimeMs, bool IsWhole) Before(long timeMs)
        {
            lock (_gate)
            {
                long beforeMs = timeMs - _lastMs >= SameExportMs ? _lastMs : timeMs - _previousMs >= SameExportMs ? _previousMs : 0;
                return (beforeMs, beforeMs - _firstMs >= LongestExportMs);
            }
        }
    }
}
