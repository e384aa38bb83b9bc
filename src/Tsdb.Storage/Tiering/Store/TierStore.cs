using Tsdb.Model.Errors;
using Tsdb.Model.Objects;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>Makes the requests to a storage tier, with timeouts and metrics. Safe for concurrent use.</summary>
/// <remarks>Every failure is an <see cref="UnavailableException"/>, so that an outage is never taken for corruption.</remarks>
/// <param name="objects">The store, owned from now on.</param>
/// <param name="time">The clock.</param>
/// <param name="metrics">Counts the requests.</param>
internal sealed class TierStore(IObjectStore objects, TimeProvider time, TierMetrics metrics) : IDisposable
{
    /// <summary>The unit in which ranges are delivered and cached.</summary>
    public const int ExtentBytes = 64 << 10;

    /// <summary>The longest wait for the next extent of a range.</summary>
    public static readonly TimeSpan BackgroundTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    private readonly StoreLink _link = new(objects, time, metrics);
    private readonly CancellationTokenSource _closing = new(); // has no timer or wait handle, so needs no disposal

    public string Address => objects.Address;

    /// <inheritdoc cref="IObjectStore.ListAsync"/>
    public Task<IReadOnlyList<StoredObject>> ListAsync(string directory, CancellationToken cancellationToken) =>
        RequestAsync("list", stop => objects.ListAsync(directory, stop), cancellationToken);

    /// <inheritdoc cref="IObjectStore.WriteAsync"/>
    public async Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        await RequestAsync("put", stop => DoneAsync(objects.WriteAsync(name, bytes, stop)), cancellationToken).ConfigureAwait(false);
        metrics.Uploaded(bytes.Length);
    }

    /// <inheritdoc cref="IObjectStore.DeleteAsync"/>
    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        RequestAsync("delete", stop => DoneAsync(objects.DeleteAsync(name, stop)), cancellationToken);

    /// <summary>Reads a small object; null if it does not exist.</summary>
    public Task<byte[]?> TryReadAsync(string name, CancellationToken cancellationToken) => RequestAsync(
        "get",
        async stop =>
        {
            try
            {
                using StoredBytes bytes = await objects.ReadAsync(name, stop).ConfigureAwait(false);
                metrics.Downloaded(bytes.Memory.Length);
                return bytes.Memory.ToArray();
            }
            catch (ObjectStoreException failure) when (failure.IsMissing)
            {
                return null;
            }
        },
        cancellationToken);

    /// <summary>Reads a range of a block's object, and resumes it if the response breaks or stalls.</summary>
    /// <param name="name">The object.</param>
    /// <param name="offsetBytes">The start of the range.</param>
    /// <param name="lengthBytes">Its length.</param>
    /// <param name="take">Receives each extent with its offset in the object, in order. The bytes are borrowed.</param>
    /// <param name="timeout">How long to wait while the store sends nothing.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <returns>False if the object is missing, or ends too early.</returns>
    public async Task<bool> TryReadAsync(
        string name, int offsetBytes, int lengthBytes, Action<int, ReadOnlySpan<byte>> take, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closing.Token);
        try
        {
            return await new RangeDownload(_link, name, offsetBytes, offsetBytes + lengthBytes, take).RunAsync(timeout, stop.Token).ConfigureAwait(false);
        }
        catch (ObjectStoreException failure) when (failure.IsMissing)
        {
            // A directory that is not mounted, or a wrong prefix, lacks every object.
            return (await ListAsync(ObjectNames.Holders, cancellationToken).ConfigureAwait(false)).Count > 0 ? false : throw NotThisTier();
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Unavailable(failure.Message, failure);
        }
    }

    /// <summary>Returns true if a failure concerns one object, so that requests for others are still worthwhile.</summary>
    public static bool IsAboutOneObject(UnavailableException failure) => failure.InnerException is ObjectStoreException { IsRefused: true };

    /// <summary>Returns the error for a location that lacks what this data directory has stored.</summary>
    public UnavailableException NotThisTier() =>
        Unavailable("It has none of the objects that this data directory needs. Check the address, and that a directory is mounted.");

    /// <summary>Counts a failure, and returns its error.</summary>
    public UnavailableException Unavailable(string reason, Exception? cause = null)
    {
        metrics.Failed();
        return new UnavailableException($"The storage tier {Address} is unavailable. {reason}", RetryAfter, cause);
    }

    /// <summary>Fails the requests in flight and all later ones.</summary>
    public void Close() => _closing.Cancel();

    /// <inheritdoc/>
    public void Dispose()
    {
        Close();
        objects.Dispose();
    }

    private static async Task<bool> DoneAsync(Task request)
    {
        await request.ConfigureAwait(false);
        return true;
    }

    private async Task<T> RequestAsync<T>(string operation, Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closing.Token);
        try
        {
            return await _link.RequestAsync(operation, () => request(stop.Token), stop.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Unavailable(failure.Message);
        }
    }
}
