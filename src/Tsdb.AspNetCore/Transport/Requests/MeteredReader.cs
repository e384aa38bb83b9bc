using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Reserves memory for a streamed body as its bytes arrive, since the buffers that it passes through grow with it up to a bound.</summary>
/// <param name="body">The decoded body.</param>
/// <param name="memory">The request's account.</param>
/// <param name="maxBytes">The maximum to reserve.</param>
internal sealed class MeteredReader(PipeReader body, RequestMemory memory, long maxBytes) : PipeReader
{
    private long _reservedBytes;

    /// <summary>Releases what was reserved.</summary>
    public void Release() => memory.Release(Interlocked.Exchange(ref _reservedBytes, 0));

    /// <inheritdoc/>
    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        _reservedBytes < maxBytes ? MeterAsync(body.ReadAsync(cancellationToken)) : body.ReadAsync(cancellationToken);

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        bool isRead = body.TryRead(out result);
        result = isRead ? Meter(result) : result;
        return isRead;
    }

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => body.AdvanceTo(consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => body.AdvanceTo(consumed, examined);

    /// <inheritdoc/>
    public override void CancelPendingRead() => body.CancelPendingRead();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => body.Complete(exception);

    /// <inheritdoc/>
    public override ValueTask CompleteAsync(Exception? exception = null) => body.CompleteAsync(exception);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> MeterAsync(ValueTask<ReadResult> read) => Meter(await read);

    private ReadResult Meter(ReadResult result)
    {
        long bytes = Math.Min(result.Buffer.Length, maxBytes - _reservedBytes);
        try
        {
            memory.Reserve(bytes);
        }
        catch
        {
            body.AdvanceTo(result.Buffer.End); // Kestrel cannot drain the rest while a read is open
            throw;
        }

        _reservedBytes += bytes;
        return result;
    }
}
