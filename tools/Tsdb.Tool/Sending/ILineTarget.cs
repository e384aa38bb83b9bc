namespace Tsdb.Tool.Sending;

/// <summary>Where lines go.</summary>
internal interface ILineTarget : IAsyncDisposable
{
    /// <summary>Takes ownership of a chunk. Completes when the next one can be accepted.</summary>
    ValueTask SendAsync(TextChunk chunk, CancellationToken cancellationToken);

    /// <summary>Completes when everything sent has arrived.</summary>
    Task CompleteAsync();
}
