using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace Tsdb.Server.Transport;

/// <summary>
/// Reports end of stream only after the buffered bytes are consumed. Otherwise Kestrel treats even a complete body as truncated. Not thread-safe.
/// </summary>
/// <param name="transport">The connection's input.</param>
internal sealed class LateEndPipeReader(PipeReader transport) : PipeReader
{
    private long _remainingBytes = long.MaxValue; // bytes buffered when the end was last withheld

    /// <inheritdoc/>
    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        ValueTask<ReadResult> read = transport.ReadAsync(cancellationToken);
        return read.IsCompletedSuccessfully ? new ValueTask<ReadResult>(WithoutEarlyEnd(read.Result)) : AwaitAsync(read);
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        bool isRead = transport.TryRead(out result);
        result = isRead ? WithoutEarlyEnd(result) : result;
        return isRead;
    }

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => transport.AdvanceTo(consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => transport.AdvanceTo(consumed, examined);

    /// <inheritdoc/>
    public override void CancelPendingRead() => transport.CancelPendingRead();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => transport.Complete(exception);

    /// <inheritdoc/>
    public override ValueTask CompleteAsync(Exception? exception = null) => transport.CompleteAsync(exception);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> AwaitAsync(ValueTask<ReadResult> read) => WithoutEarlyEnd(await read);

    // A reader that consumed nothing since the last read needs more bytes than will arrive, so it sees the end.
    private ReadResult WithoutEarlyEnd(ReadResult read)
    {
        if (!read.IsCompleted || (!read.IsCanceled && read.Buffer.Length >= _remainingBytes) || read.Buffer.IsEmpty)
        {
            return read;
        }

        _remainingBytes = read.IsCanceled ? _remainingBytes : read.Buffer.Length;
        return new ReadResult(read.Buffer, read.IsCanceled, isCompleted: false);
    }
}
