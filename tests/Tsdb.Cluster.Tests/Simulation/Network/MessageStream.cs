using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;

namespace Tsdb.Cluster.Tests.Simulation.Network;

/// <summary>One direction of a gRPC call, with a single writer and a single reader.</summary>
/// <param name="transport">The transport for the messages.</param>
internal sealed class MessageStream<T>(Connection.OneWay transport) : IAsyncStreamReader<T>, IClientStreamWriter<T>, IServerStreamWriter<T>
    where T : class
{
    private readonly Channel<T> _arrived = Channel.CreateUnbounded<T>();

    /// <inheritdoc/>
    public T Current { get; private set; } = null!;

    /// <inheritdoc/>
    public WriteOptions? WriteOptions { get; set; }

    /// <inheritdoc/>
    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        try
        {
            Current = await _arrived.Reader.ReadAsync(cancellationToken);
            return true;
        }
        catch (ChannelClosedException end) when (end.InnerException is null)
        {
            return false;
        }
        catch (ChannelClosedException end)
        {
            throw end.InnerException!;
        }
        catch (OperationCanceledException)
        {
            throw new RpcException(new Status(StatusCode.Cancelled, "Call canceled by the client."));
        }
    }

    /// <inheritdoc/>
    public Task WriteAsync(T message)
    {
        // Copy the message: it may reference buffers that the caller reuses after this returns.
        var copy = (T)((IMessage)message).Descriptor.Parser.ParseFrom(((IMessage)message).ToByteArray());
        transport.Send(() => _arrived.Writer.TryWrite(copy));
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task WriteAsync(T message, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return WriteAsync(message);
    }

    /// <inheritdoc/>
    public Task CompleteAsync()
    {
        transport.Send(() => End(null));
        return Task.CompletedTask;
    }

    /// <summary>Ends the stream after the messages that have already arrived.</summary>
    public void End(RpcException? failure) => _arrived.Writer.TryComplete(failure);
}
