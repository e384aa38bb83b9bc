using System.IO.Pipelines;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Json;

/// <summary>Writes JSON as a response and sends it; call <see cref="EndAsync"/> at the end. Not thread-safe.</summary>
/// <remarks>Whatever is thrown before the first part is sent leaves the response empty, for the error to be told.</remarks>
internal sealed class JsonOutput : JsonText
{
    private const int FlushBytes = 128 << 10;

    private readonly HttpResponse _response;
    private readonly PipeWriter _pipe;
    private readonly HeldText _text;
    private int _sinceFlush;
    private bool _isFlushed;

    /// <summary>Begins an answer.</summary>
    public JsonOutput(HttpResponse response)
        : this(response, new HeldText(response.BodyWriter))
    {
    }

    private JsonOutput(HttpResponse response, HeldText text)
        : base(text)
    {
        _response = response;
        _pipe = response.BodyWriter;
        _text = text;
    }

    /// <summary>The request that it responds to.</summary>
    public HttpContext Context => _response.HttpContext;

    /// <inheritdoc/>
    public override void Commit()
    {
        _sinceFlush += Uncommitted;
        base.Commit();
    }

    /// <summary>Sends what was written when it has become much, waiting while the client is slow.</summary>
    public ValueTask FlushIfLargeAsync(CancellationToken cancellationToken) =>
        _sinceFlush + Uncommitted < FlushBytes ? ValueTask.CompletedTask : FlushAndGoOnAsync(cancellationToken);

    /// <summary>Sends the rest of the answer. One of which nothing was sent before says how long it is, and goes out in one piece.</summary>
    public async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        if (_isFlushed)
        {
            // Its length is not known: the client waits for the mark of its end, which the server would send once the request is done with.
            Commit();
            await _response.CompleteAsync().WaitAsync(cancellationToken);
            return;
        }

        if (!_response.HasStarted)
        {
            cancellationToken.ThrowIfCancellationRequested();
            _response.ContentLength = _sinceFlush + Uncommitted;
        }

        await FlushAsync(cancellationToken);
    }

    private async ValueTask FlushAndGoOnAsync(CancellationToken cancellationToken)
    {
        await FlushAsync(cancellationToken);
        await PoolThread.Entered; // there is more to write
    }

    private async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        Commit();
        _sinceFlush = 0;
        if (_isFlushed)
        {
            await _pipe.FlushAsync(cancellationToken);
            return;
        }

        // The last moment to tell an error instead. What has begun to be sent is, as half of it could be neither taken back nor followed by an error.
        cancellationToken.ThrowIfCancellationRequested();
        _isFlushed = true;
        _text.LetGo();
        await _pipe.FlushAsync(CancellationToken.None);
    }
}
