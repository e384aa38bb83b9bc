using System.Collections.Concurrent;
using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>Reads tiered chunks through the cache. Readers that miss the same extent share a request. Safe for concurrent use.</summary>
/// <param name="store">The store.</param>
/// <param name="cache">The cache.</param>
/// <param name="time">The clock.</param>
internal sealed class ExtentFetcher(TierStore store, ExtentCache cache, TimeProvider time)
{
    /// <summary>The number of unneeded extents that are fetched to save a request.</summary>
    public const int MaxGap = 4;

    private const int ExtentBytes = TierStore.ExtentBytes;
    private const int ExtentsPerPart = ObjectNames.PartBytes / ExtentBytes;
    private const int MaxConcurrency = 16; // of one reader
    private const int MaxExtentsOnDemand = 16; // a fraction of the smallest cache
    private const int PollMs = 5;

    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan RememberMissing = TimeSpan.FromSeconds(10); // spares each chunk of a missing object a request

    private readonly Lock _gate = new(); // guards the dictionaries, and Fetch.Progress
    private readonly Dictionary<ExtentId, Fetch> _pending = [];
    private readonly Dictionary<ExtentId, long> _missingSince = [];

    /// <summary>Copies a range of a file; false if some of it is not cached.</summary>
    public bool TryReadCached(BlockId block, long offsetBytes, Span<byte> into)
    {
        for (int length; !into.IsEmpty; offsetBytes += length, into = into[length..])
        {
            length = Math.Min(into.Length, ExtentBytes - (int)(offsetBytes % ExtentBytes));
            if (!cache.TryRead(new ExtentId(block, offsetBytes / ExtentBytes), (int)(offsetBytes % ExtentBytes), into[..length]))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Copies a range of a file, and blocks while extents are fetched.</summary>
    /// <param name="file">The file.</param>
    /// <param name="offsetBytes">The start of the range.</param>
    /// <param name="into">Receives it.</param>
    /// <param name="poll">Called regularly while waiting; it may throw to stop.</param>
    /// <returns>False if the store lacks some of the bytes.</returns>
    /// <exception cref="UnavailableException">The store is unavailable.</exception>
    public bool TryRead(TieredFile file, long offsetBytes, Span<byte> into, Action poll)
    {
        long last = (offsetBytes + into.Length - 1) / ExtentBytes;
        for (int length; !into.IsEmpty; offsetBytes += length, into = into[length..])
        {
            length = Math.Min(into.Length, ExtentBytes - (int)(offsetBytes % ExtentBytes));
            while (!TryReadCached(file.Block, offsetBytes, into[..length]))
            {
                if (!TryWaitFor(file, offsetBytes / ExtentBytes, last, poll))
                {
                    return false;
                }
            }
        }

        return true;
    }

    /// <summary>Removes a range from the cache, so that the next read fetches it again.</summary>
    public void Forget(BlockId block, long offsetBytes, int lengthBytes)
    {
        for (long number = offsetBytes / ExtentBytes; number * ExtentBytes < offsetBytes + lengthBytes; number++)
        {
            cache.Remove(new ExtentId(block, number));
        }
    }

    /// <summary>Starts fetching extents into the cache.</summary>
    /// <param name="files">The ascending numbers of the extents that will be read, by file.</param>
    /// <param name="isAbandoned">Returns true to drop the requests that have not begun.</param>
    public void Prefetch(IEnumerable<(TieredFile File, IEnumerable<long> Extents)> files, Func<bool> isAbandoned)
    {
        // The files are read side by side, so each one's first range comes before any second.
        var queue = new ConcurrentQueue<Fetch>(
            files.SelectMany(file => Register(file.File, file.Extents).Index()).OrderBy(fetch => fetch.Index).Select(fetch => fetch.Item));
        for (int i = Math.Min(queue.Count, MaxConcurrency); i > 0; i--)
        {
            _ = DrainAsync();
        }

        async Task DrainAsync()
        {
            for (bool hasFailed = false; queue.TryDequeue(out Fetch? fetch);)
            {
                await RunAsync(fetch, isDropped: hasFailed || isAbandoned()).ConfigureAwait(false);
                hasFailed |= fetch.Failure is { } failure && !TierStore.IsAboutOneObject(failure);
            }
        }
    }

    // Groups the extents that are neither cached nor pending into requests.
    private List<Fetch> Register(TieredFile file, IEnumerable<long> extents)
    {
        var fetches = new List<Fetch>();
        lock (_gate)
        {
            foreach (ExtentId extent in extents.Select(number => new ExtentId(file.Block, number)))
            {
                if (_pending.ContainsKey(extent) || cache.Touch(extent) || IsMissing(extent))
                {
                    continue;
                }

                if (fetches is not [.., var last] || extent.Number - last.End > MaxGap || extent.Number / ExtentsPerPart != last.First / ExtentsPerPart)
                {
                    fetches.Add(new Fetch(file, extent.Number));
                }

                for (Fetch fetch = fetches[^1]; fetch.End <= extent.Number; fetch.End++)
                {
                    _pending.TryAdd(extent with { Number = fetch.End }, fetch);
                }
            }
        }

        return fetches;
    }

    // Returns when the extent has been fetched, or its request dropped; false if the store lacks it.
    private bool TryWaitFor(TieredFile file, long number, long last, Action poll)
    {
        var extent = new ExtentId(file.Block, number);
        Fetch? awaited;
        Fetch[] started;
        lock (_gate)
        {
            started = [.. Register(file, Enumerable.Range(0, (int)Math.Min(last - number + 1, MaxExtentsOnDemand)).Select(next => number + next))];
            awaited = _pending.GetValueOrDefault(extent);
        }

        // A request that is needed now does not wait for its turn.
        foreach (Fetch fetch in started.Append(awaited).OfType<Fetch>())
        {
            _ = RunAsync(fetch, isDropped: false);
        }

        while (true)
        {
            Task progress;
            lock (_gate)
            {
                if (awaited is null || _pending.GetValueOrDefault(extent) != awaited)
                {
                    return awaited?.Failure is { } failure && !cache.Touch(extent)
                        ? throw new UnavailableException(failure.Message, failure.RetryAfter, failure.InnerException)
                        : !IsMissing(extent);
                }

                progress = (awaited.Progress ??= new TaskCompletionSource()).Task;
            }

            progress.Wait(PollMs); // a task, so that the thread pool replaces a waiting worker: the request needs one (decision 0023)
            poll();
        }
    }

    private bool IsMissing(ExtentId extent) => _missingSince.TryGetValue(extent, out long since) && time.GetElapsedTime(since) < RememberMissing;

    private async Task RunAsync(Fetch fetch, bool isDropped)
    {
        if (!fetch.TryBegin())
        {
            return;
        }

        bool isMissing = false;
        long next = fetch.First;
        try
        {
            int part = (int)(fetch.First / ExtentsPerPart);
            int offsetBytes = (int)(fetch.First % ExtentsPerPart) * ExtentBytes;
            int lengthBytes = (int)Math.Min((fetch.End - fetch.First) * ExtentBytes, fetch.File.LengthOf(part) - offsetBytes);
            isMissing = !isDropped
                && !await store.TryReadAsync(fetch.File.NameOf(part), offsetBytes, lengthBytes, Take, QueryTimeout, default).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            fetch.Failure = failure as UnavailableException ?? store.Unavailable(failure.Message); // a reader must not wait forever
        }

        Finish(fetch, next, fetch.End, isMissing);

        void Take(int offsetBytes, ReadOnlySpan<byte> bytes)
        {
            cache.Add(new ExtentId(fetch.File.Block, next), bytes);
            Finish(fetch, next, ++next, isMissing: false);
        }
    }

    private void Finish(Fetch fetch, long first, long end, bool isMissing)
    {
        lock (_gate)
        {
            for (var extent = new ExtentId(fetch.File.Block, first); extent.Number < end; extent = extent with { Number = extent.Number + 1 })
            {
                if (_pending.GetValueOrDefault(extent) == fetch)
                {
                    _pending.Remove(extent);
                }

                if (isMissing)
                {
                    _missingSince[extent] = time.GetTimestamp();
                }
            }

            fetch.Progress?.SetResult();
            fetch.Progress = null;
        }
    }

    /// <summary>One request, for consecutive extents within a part.</summary>
    private sealed class Fetch(TieredFile file, long first)
    {
        private int _hasBegun;

        public TieredFile File => file;

        public long First { get; } = first;

        public long End { get; set; } = first;

        public UnavailableException? Failure { get; set; }

        /// <summary>Completes when one of its extents stops being pending; null if no reader waits.</summary>
        public TaskCompletionSource? Progress { get; set; }

        public bool TryBegin() => Interlocked.Exchange(ref _hasBegun, 1) == 0;
    }
}
