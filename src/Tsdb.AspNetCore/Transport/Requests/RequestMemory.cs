using System.Buffers;
using System.Numerics;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>One request's share of the <see cref="RequestBudget"/>. Whatever it still holds is released when the request ends. Not thread-safe.</summary>
/// <remarks>A request never waits for memory: several that each hold a part would wait for each other.</remarks>
internal sealed class RequestMemory(HttpContext context) : IDisposable
{
    private const long FreeBytes = 16 << 10; // small requests are served however large the others are, and do not touch the shared counter
    private const int PooledShare = 64; // the shared pool keeps dozens of arrays of each size after they are returned

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly RequestShare? _share = context.Features.Get<RequestShare>();
    private RequestBudget? _budget; // null while the request has stayed within FreeBytes
    private long _heldBytes;

    private RequestBudget Budget => _budget ??= OpenBudget();

    /// <summary>The most that this request can reserve.</summary>
    public long MaxBytes => _share is null ? Budget.LimitBytes : FairShare.MaxOf(Budget.LimitBytes);

    /// <summary>What this request holds of the budget.</summary>
    public long ChargedBytes => Charged(_heldBytes);

    /// <summary>Returns the account of a request, creating it on first use.</summary>
    public static RequestMemory Of(HttpContext context)
    {
        if (context.Features.Get<RequestMemory>() is not { } memory)
        {
            context.Features.Set(memory = new RequestMemory(context));
        }

        return memory;
    }

    /// <summary>Accounts for bytes that are about to be allocated.</summary>
    /// <exception cref="RequestException">The request alone needs more than the budget (413).</exception>
    /// <exception cref="UnavailableException">Other requests hold too much now (503).</exception>
    public void Reserve(long bytes)
    {
        long charged = Charged(_heldBytes + bytes);
        if (charged > 0 && charged > MaxBytes)
        {
            throw new RequestException(
                StatusCodes.Status413PayloadTooLarge,
                $"The request body needs more memory than the limit of {MaxBytes} bytes for all requests {(_share is null ? "" : "of a tenant ")}" +
                $"(setting {MemorySettings.MaxTotalRequestBytes.Key}). Split it into smaller requests.");
        }

        if (charged > 0 && !Budget.TryReserve(charged - Charged(_heldBytes), _share))
        {
            throw new UnavailableException(
                $"Request bodies in flight exceed the limit of {Budget.LimitBytes} bytes{(_share is null ? "" : ", or this tenant's share of it")} " +
                $"(setting {MemorySettings.MaxTotalRequestBytes.Key}). Retry later.",
                RetryAfter);
        }

        _heldBytes += bytes;
    }

    /// <summary>Releases bytes that were reserved.</summary>
    public void Release(long bytes)
    {
        _budget?.Release(Charged(_heldBytes) - Charged(_heldBytes - bytes), _share);
        _heldBytes -= bytes;
    }

    /// <summary>Reserves and returns an array of at least this length.</summary>
    /// <inheritdoc cref="Reserve" path="/exception"/>
    public byte[] Rent(int length)
    {
        long pooledLength = BitOperations.RoundUpToPowerOf2((uint)Math.Max(length, 16));
        bool isPooled = IsPooled(pooledLength);
        Reserve(isPooled ? pooledLength : length);
        return isPooled ? ArrayPool<byte>.Shared.Rent((int)pooledLength) : GC.AllocateUninitializedArray<byte>(length);
    }

    /// <summary>Releases an array from <see cref="Rent"/>.</summary>
    public void Return(byte[] array)
    {
        Release(array.Length);
        if (BitOperations.IsPow2(array.Length) && IsPooled(array.Length))
        {
            ArrayPool<byte>.Shared.Return(array);
        }
    }

    /// <inheritdoc cref="SpillDirectory.For"/>
    public string DirectoryFor(long lengthBytes) => SpillDirectory.For(lengthBytes, Budget.TemporaryDirectory, Budget.DataDirectory);

    /// <inheritdoc/>
    public void Dispose() => Release(_heldBytes);

    private static long Charged(long heldBytes) => Math.Max(0, heldBytes - FreeBytes);

    private bool IsPooled(long length) => length <= FreeBytes || length <= Budget.LimitBytes / PooledShare;

    private RequestBudget OpenBudget()
    {
        context.Response.RegisterForDispose(this);
        return RequestBudget.Of(context);
    }
}
