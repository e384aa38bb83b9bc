using System.Net;
using System.Net.Http.Headers;
using System.Threading.Channels;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Ingest.Importing;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Sending;

/// <summary>Posts lines over several concurrent connections, with retries.</summary>
internal sealed class HttpTarget : ILineTarget
{
    private readonly HttpClient _client;
    private readonly WriteAddress _address;
    private readonly SendStats _tally;
    private readonly Channel<(TextChunk Chunk, TaskCompletionSource Delivery)> _chunks;
    private readonly List<Task> _undelivered = [];
    private readonly TaskCompletionSource _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _senders; // started here, awaited by CompleteAsync and DisposeAsync
    private volatile int _tooLargeBytes = int.MaxValue; // the size of a request that got 413

    /// <summary>Starts the connections.</summary>
    /// <param name="client">See <see cref="OwnsClient"/>.</param>
    /// <param name="uri">As for <see cref="WriteAddress"/>.</param>
    /// <param name="connections">Requests in flight at once. With 1, chunks are applied in order, also across retries.</param>
    /// <param name="stats">Counts what arrived.</param>
    public HttpTarget(HttpClient client, Uri uri, int connections, SendStats stats)
    {
        _client = client;
        _address = new WriteAddress(uri);
        _tally = stats;
        _chunks = Channel.CreateBounded<(TextChunk, TaskCompletionSource)>(connections);
        _senders = Task.WhenAll(Enumerable.Range(0, connections).Select(_ => Task.Run(SendLoopAsync)));
    }

    /// <summary>False if the client is shared, and must not be disposed with the target.</summary>
    public bool OwnsClient { get; init; } = true;

    /// <inheritdoc/>
    public IStoredTable OpenTable(TableRequest request, Action<string> note) => new RemoteTable(_client, _address, request, note);

    /// <inheritdoc/>
    public Task FlushAsync() => Task.WhenAny(Task.WhenAll(_undelivered), _failure.Task).Unwrap();

    /// <inheritdoc/>
    public async ValueTask SendAsync(TextChunk chunk, CancellationToken cancellationToken)
    {
        try
        {
            var delivery = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _undelivered.RemoveAll(earlier => earlier.IsCompleted);
            _undelivered.Add(delivery.Task);
            await _chunks.Writer.WriteAsync((chunk, delivery), cancellationToken);
        }
        catch (ChannelClosedException)
        {
            await _senders; // rethrows the failed sender's exception
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task CompleteAsync()
    {
        _chunks.Writer.TryComplete();
        await _senders;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _chunks.Writer.TryComplete();
        await _senders.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        (OwnsClient ? _client : null)?.Dispose();
        _stop.Dispose();
    }

    private async Task SendLoopAsync()
    {
        try
        {
            await foreach ((TextChunk chunk, TaskCompletionSource delivery) in _chunks.Reader.ReadAllAsync(_stop.Token))
            {
                await DeliverAsync(chunk, _stop.Token);
                delivery.SetResult();
            }
        }
        catch (Exception failure)
        {
            _chunks.Writer.TryComplete(failure);
            _failure.TrySetException(failure);
            throw;
        }
    }

    private async Task DeliverAsync(TextChunk chunk, CancellationToken cancellationToken)
    {
        using (chunk)
        {
            await PostInPartsAsync(chunk, cancellationToken);
            _tally.AddSent(chunk);
        }
    }

    private async Task PostInPartsAsync(TextChunk chunk, CancellationToken cancellationToken)
    {
        bool canShrink = chunk.Origin?.IsWhole != true;
        if ((chunk.Text.Length < _tooLargeBytes || !canShrink) && await TryPostAsync(chunk, canShrink, cancellationToken))
        {
            return;
        }

        _tooLargeBytes = Math.Min(_tooLargeBytes, chunk.Text.Length);
        TextChunk[] parts = await ChunkParts.OfAsync(chunk, cancellationToken);
        if (parts is [])
        {
            await TryPostAsync(chunk, canShrink: false, cancellationToken);
        }

        foreach (TextChunk part in parts)
        {
            using (part)
            {
                await PostInPartsAsync(part, cancellationToken);
            }
        }
    }

    // Returns false if it is too large, and can shrink.
    private async Task<bool> TryPostAsync(TextChunk chunk, bool canShrink, CancellationToken cancellationToken)
    {
        using var content = new ReadOnlyMemoryContent(chunk.Text);
        content.Headers.ContentType = new MediaTypeHeaderValue(
            chunk.Origin?.Format == ImportFormat.OpenMetrics ? "application/openmetrics-text" : "text/plain", "utf-8");
        using HttpResponseMessage response = await ServerConnection.RetryAsync(
            () => _client.PostAsync(_address.For(chunk.Origin), content, cancellationToken), waitsIfBusy: true, cancellationToken, _tally.AddRetry);
        if (response.StatusCode == HttpStatusCode.RequestEntityTooLarge && canShrink)
        {
            return false;
        }

        if (response is { StatusCode: HttpStatusCode.BadRequest, Content.Headers.ContentType.MediaType: "application/json" })
        {
            _tally.AddPartial(WriteErrors.Describe(await response.Content.ReadAsStringAsync(cancellationToken), chunk.Origin));
            return true;
        }

        await ServerError.ThrowUnlessAcknowledgedAsync(response, cancellationToken);
        return true;
    }
}
