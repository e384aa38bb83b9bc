using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http.Features;

namespace Tsdb.AspNetCore.Transport;

/// <summary>Wraps a request body so that a read that had to wait resumes on the thread pool.</summary>
internal sealed class PoolPipeReader(PipeReader body) : PipeReader, IRequestBodyPipeFeature
{
    /// <inheritdoc/>
    public PipeReader Reader => this;

    /// <summary>Wraps the body of a request.</summary>
    public static void Install(HttpContext context)
    {
        var reader = new PoolPipeReader(context.Request.BodyReader);
        context.Request.Body = reader.AsStream(leaveOpen: true);
        context.Features.Set<IRequestBodyPipeFeature>(reader);
    }

    /// <inheritdoc/>
    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        ValueTask<ReadResult> read = body.ReadAsync(cancellationToken);
        return read.IsCompleted ? read : EnterPoolAsync(read);
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result) => body.TryRead(out result);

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
    private static async ValueTask<ReadResult> EnterPoolAsync(ValueTask<ReadResult> read)
    {
        ReadResult result = await read;
        await PoolThread.Entered;
        return result;
    }
}
