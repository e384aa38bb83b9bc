using System.Buffers;
using Tsdb.Model.Objects;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>Reads a range of an object, with further requests for the rest if a response breaks or stalls. Single use.</summary>
/// <remarks>A stalled request may only be slow, so it continues beside the new one. The first to complete the next extent cancels the others.</remarks>
/// <param name="link">Makes the requests.</param>
/// <param name="name">The object.</param>
/// <param name="startBytes">The start of the range.</param>
/// <param name="endBytes">Its exclusive end.</param>
/// <param name="take">Receives each extent once with its offset in the object, in order, and never after the download has ended.</param>
internal sealed class RangeDownload(StoreLink link, string name, int startBytes, int endBytes, Action<int, ReadOnlySpan<byte>> take)
{
    private const int MaxAttempts = 3; // for one extent

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new(); // guards the fields but _activeAt
    private readonly Dictionary<Task<bool>, CancellationTokenSource> _requests = []; // the sources have no timer or wait handle, so need no disposal
    private int _nextBytes = startBytes;
    private int _attempts;
    private long _extentAt = link.Time.GetTimestamp(); // when the wait for the next extent began
    private long _activeAt; // when a request last began or received bytes

    /// <summary>Downloads the range; false if the object ends too early.</summary>
    /// <param name="timeout">How long to wait while the store sends nothing, for this or any other download.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <exception cref="IOException">The store failed or timed out.</exception>
    public async Task<bool> RunAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var checks = new PeriodicTimer(CheckInterval, link.Time);
        try
        {
            for (Task<bool>? check = null; ;)
            {
                cancellationToken.ThrowIfCancellationRequested();
                check ??= checks.WaitForNextTickAsync(cancellationToken).AsTask();
                Task<bool> ended = await Task.WhenAny([.. Supervise(timeout), check]).ConfigureAwait(false);
                if (ended == check)
                {
                    check = null;
                }
                else if (IsFinal(ended))
                {
                    return await ended.ConfigureAwait(false);
                }
            }
        }
        finally
        {
            lock (_gate)
            {
                CancelAllBut(CancellationToken.None);
            }
        }
    }

    // Starts a request if one is due, and returns those in flight.
    private Task<bool>[] Supervise(TimeSpan timeout)
    {
        lock (_gate)
        {
            // On a saturated link, a response can wait behind others for longer than the timeout.
            TimeSpan limit = link.Silence >= timeout ? timeout : TierStore.BackgroundTimeout;
            if (link.Time.GetElapsedTime(_extentAt) >= limit)
            {
                throw new IOException($"No response within {limit.TotalSeconds:0} s.");
            }

            TimeSpan stall = timeout / MaxAttempts;
            bool isStalled = _nextBytes < endBytes && link.Time.GetElapsedTime(Volatile.Read(ref _activeAt)) >= stall;
            if (_requests.Count == 0 || (isStalled && _attempts < MaxAttempts && link.TryDuplicate(stall)))
            {
                (int offsetBytes, var stop) = (_nextBytes, new CancellationTokenSource());
                _attempts++;
                Volatile.Write(ref _activeAt, link.Time.GetTimestamp());
                _requests.Add(link.RequestAsync("get", () => ReadAsync(offsetBytes, stop.Token), stop.Token), stop);
            }

            return [.. _requests.Keys];
        }
    }

    // Returns true if the outcome of a request is that of the download.
    private bool IsFinal(Task<bool> request)
    {
        lock (_gate)
        {
            if (!_requests.Remove(request))
            {
                return false;
            }

            bool isTransient = request.Exception?.InnerException is IOException and not (ObjectStoreException { IsMissing: true }
                or ObjectStoreException { IsRefused: true });
            if (!isTransient || (_attempts == MaxAttempts && _requests.Count == 0))
            {
                return true;
            }

            link.Metrics.Failed();
            return false;
        }
    }

    private async Task<bool> ReadAsync(int offsetBytes, CancellationToken stop)
    {
        await using Stream body = await link.Objects.OpenAsync(name, offsetBytes, endBytes - offsetBytes, stop).ConfigureAwait(false);
        byte[] extent = ArrayPool<byte>.Shared.Rent(TierStore.ExtentBytes);
        try
        {
            for (int length; offsetBytes < endBytes; offsetBytes += length)
            {
                length = Math.Min(TierStore.ExtentBytes, endBytes - offsetBytes);
                for (int filled = 0, read; filled < length; filled += read)
                {
                    if ((read = await body.ReadAsync(extent.AsMemory(filled..length), stop).ConfigureAwait(false)) == 0)
                    {
                        return false;
                    }

                    link.Received(read);
                    Volatile.Write(ref _activeAt, link.Time.GetTimestamp());
                }

                Deliver(extent.AsSpan(0, length), stop);
            }

            return true;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(extent);
        }
    }

    // Every request that has not been canceled is reading the extent at _nextBytes.
    private void Deliver(ReadOnlySpan<byte> extent, CancellationToken stop)
    {
        lock (_gate)
        {
            stop.ThrowIfCancellationRequested();
            CancelAllBut(stop);
            take(_nextBytes, extent);
            (_nextBytes, _attempts, _extentAt) = (_nextBytes + extent.Length, 1, link.Time.GetTimestamp());
        }
    }

    private void CancelAllBut(CancellationToken kept)
    {
        foreach ((Task<bool> request, CancellationTokenSource stop) in _requests)
        {
            if (stop.Token != kept)
            {
                _requests.Remove(request);
                _ = stop.CancelAsync(); // sets the token immediately, and runs its callbacks outside the lock
            }
        }
    }
}
