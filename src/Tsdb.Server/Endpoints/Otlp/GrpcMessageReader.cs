using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Transport.Requests;

namespace Tsdb.Server.Endpoints.Otlp;

/// <summary>Reads the message of a unary gRPC call as a request body, and checks that it has the length its prefix declares. Buffers nothing.</summary>
/// <param name="body">The call's body, after the prefix.</param>
/// <param name="length">The declared length.</param>
internal sealed class GrpcMessageReader(PipeReader body, long length) : PipeReader, IRequestBodyPipeFeature
{
    /// <summary>The error for a body that is shorter or longer than one message.</summary>
    public const string InvalidFramingMessage = "The request body must be exactly one length-prefixed gRPC message.";

    private ReadOnlySequence<byte> _buffer; // of the last read
    private long _remaining = length;

    /// <inheritdoc/>
    public PipeReader Reader => this;

    /// <inheritdoc/>
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) => Check(await body.ReadAsync(cancellationToken));

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        bool isRead = body.TryRead(out result);
        result = isRead ? Check(result) : result;
        return isRead;
    }

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        _remaining -= _buffer.IsEmpty ? 0 : _buffer.Slice(0, consumed).Length;
        body.AdvanceTo(consumed, examined);
    }

    /// <inheritdoc/>
    public override void CancelPendingRead() => body.CancelPendingRead();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => body.Complete(exception);

    private ReadResult Check(ReadResult result)
    {
        _buffer = result.Buffer;
        if (_buffer.Length > _remaining || (result.IsCompleted && _buffer.Length < _remaining))
        {
            body.AdvanceTo(_buffer.Start);
            throw new RequestException(StatusCodes.Status400BadRequest, InvalidFramingMessage);
        }

        return result;
    }
}
