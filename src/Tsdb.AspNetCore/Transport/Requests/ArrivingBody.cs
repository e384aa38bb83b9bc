using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Reads a request's body as it is sent, and gives up on a sender that has stalled. Not thread-safe.</summary>
/// <remarks>
/// Kestrel's minimum rate is an average, which a burst keeps up for hours, and in HTTP/2 it applies to the whole connection. A read that does not wait
/// starts no timer.
/// </remarks>
/// <param name="context">The request.</param>
internal sealed class ArrivingBody(HttpContext context) : PipeReader
{
    private const int MaxPauseSeconds = 60;
    private const int MaxPauseSecondsInShortage = 2;

    private readonly PipeReader _body = context.Request.BodyReader;
    private volatile bool _hasStalled;

    /// <inheritdoc/>
    /// <exception cref="BadHttpRequestException">The sender has stalled (408).</exception>
    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        ValueTask<ReadResult> reading = _body.ReadAsync(cancellationToken);
        return reading.IsCompleted ? reading : WaitAsync(reading);
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result) => _body.TryRead(out result);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => _body.AdvanceTo(consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => _body.AdvanceTo(consumed, examined);

    /// <inheritdoc/>
    public override void CancelPendingRead() => _body.CancelPendingRead();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => _body.Complete(exception);

    /// <inheritdoc/>
    public override ValueTask CompleteAsync(Exception? exception = null) => _body.CompleteAsync(exception);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> WaitAsync(ValueTask<ReadResult> reading)
    {
        ReadResult read;
        await using (WatchPause())
        {
            read = await reading;
        }

        if (_hasStalled)
        {
            _body.AdvanceTo(read.Buffer.Start);
            throw new BadHttpRequestException("The request body did not arrive in time.", StatusCodes.Status408RequestTimeout);
        }

        return read;
    }

    // Counts ticks instead of reading the clock, so that a pause of this process is not held against the sender.
    private Timer WatchPause()
    {
        var budget = RequestBudget.Of(context);
        (long heldBytes, long rejections, int seconds) = (RequestMemory.Of(context).ChargedBytes, budget.Rejections, 0);
        return new Timer(Tick, null, budget.PauseSecond, budget.PauseSecond);

        void Tick(object? state)
        {
            bool isInTheWay = heldBytes > 0 && (budget.UsedBytes - heldBytes > budget.LimitBytes / 2 || budget.Rejections != rejections);
            if (Interlocked.Increment(ref seconds) >= (isInTheWay ? MaxPauseSecondsInShortage : MaxPauseSeconds))
            {
                _hasStalled = true;
                _body.CancelPendingRead(); // a canceled token would leave Kestrel's read open
            }
        }
    }
}
