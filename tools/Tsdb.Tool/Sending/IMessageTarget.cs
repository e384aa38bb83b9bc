namespace Tsdb.Tool.Sending;

/// <summary>Where messages of remote write 1.0 go. Safe for concurrent use.</summary>
internal interface IMessageTarget : IAsyncDisposable
{
    /// <summary>Writes a message and completes when it is acknowledged. Idempotent.</summary>
    Task WriteAsync(ReadOnlyMemory<byte> message, CancellationToken cancellationToken);

    /// <summary>Completes when everything written is durable.</summary>
    Task CompleteAsync(CancellationToken cancellationToken);
}
