using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Reads;

/// <summary>The last read of each metric name and selector of one tenant, in bounded memory. Safe for concurrent use.</summary>
/// <remarks>When it is full it forgets the older half, and from then on only vouches for the time after the reads that it forgot.</remarks>
internal sealed class TenantReads
{
    /// <summary>About 30,000 names or 2,000 selectors.</summary>
    public const int MaxBytes = 4 << 20;

    private const int NameOverheadBytes = 80;
    private const int SelectorOverheadBytes = 2 << 10; // more than it takes, because a report looks up each in the index

    private readonly Lock _gate = new(); // guards additions, removals and the fields below
    private readonly ConcurrentDictionary<(string Text, bool IsName), StrongBox<long>> _entries = [];
    private long _sizeBytes;
    private long _sinceMs;

    public void Record(string text, bool isName, long timeMs)
    {
        // Dashboards and rules repeat their selectors, so most calls only find that the time, in whole seconds, is already there.
        if (_entries.TryGetValue((text, isName), out StrongBox<long>? known) && Volatile.Read(ref known.Value) >= timeMs)
        {
            return;
        }

        lock (_gate)
        {
            if (_entries.TryGetValue((text, isName), out known))
            {
                Volatile.Write(ref known.Value, Math.Max(known.Value, timeMs));
                return;
            }

            _entries[(text, isName)] = new StrongBox<long>(timeMs);
            if ((_sizeBytes += SizeOf((text, isName))) > MaxBytes)
            {
                ForgetOlderHalf();
            }
        }
    }

    /// <summary>Adds the reads of an earlier run.</summary>
    public void Add(LastReads earlier)
    {
        lock (_gate)
        {
            _sinceMs = Math.Max(_sinceMs, earlier.SinceMs);
            foreach ((string text, long timeMs) in earlier.Metrics)
            {
                Record(text, isName: true, timeMs);
            }

            foreach ((string text, long timeMs) in earlier.Selectors)
            {
                Record(text, isName: false, timeMs);
            }
        }
    }

    /// <summary>Copies the reads, for an observation that began at <paramref name="sinceMs"/>.</summary>
    public LastReads Copy(long sinceMs)
    {
        lock (_gate)
        {
            return new LastReads(Math.Max(sinceMs, _sinceMs), Times(areNames: true), Times(areNames: false));
        }

        Dictionary<string, long> Times(bool areNames) =>
            _entries.Where(entry => entry.Key.IsName == areNames).ToDictionary(entry => entry.Key.Text, entry => entry.Value.Value);
    }

    private static long SizeOf((string Text, bool IsName) key) => (key.Text.Length * sizeof(char)) + (key.IsName ? NameOverheadBytes : SelectorOverheadBytes);

    private void ForgetOlderHalf()
    {
        foreach (((string, bool) key, StrongBox<long> time) in _entries.ToArray().OrderBy(entry => entry.Value.Value).TakeWhile(_ => _sizeBytes > MaxBytes / 2))
        {
            _entries.TryRemove(key, out _);
            _sizeBytes -= SizeOf(key);
            _sinceMs = Math.Max(_sinceMs, time.Value + 1);
        }
    }
}
