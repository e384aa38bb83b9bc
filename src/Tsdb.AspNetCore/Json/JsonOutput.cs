using System.IO.Pipelines;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Tsdb.AspNetCore.Transport;
using Tsdb.Embedded.JsonWriting;

namespace Tsdb.AspNetCore.Json;

/// <summary>Writes JSON as a response and sends it; call <see cref="EndAsync"/> at the end. Not thread-safe.</summary>
/// <remarks>An exception before the first flush leaves the response empty, so that an error can be sent instead.</remarks>
internal sealed class JsonOutput : JsonText
{
    private const int FlushBytes = 128 << 10;

    private static readonly JsonWriterOptions WriterOptions = new() { Encoder = Encoder };

    private readonly HttpResponse _response;
    private readonly PipeWriter _pipe;
    private readonly ResponseBuffer _text;
    private int _sinceFlush;
    private bool _isFlushed;

    /// <summary>Starts a response.</summary>
    /// <param name="response">The response.</param>
    /// <param name="suitsJsonGzip">True for JSON with many strings, which <see cref="JsonGzip"/> compresses well.</param>
    public JsonOutput(HttpResponse response, bool suitsJsonGzip = false)
        : this(response, new ResponseBuffer(response, suitsJsonGzip))
    {
    }

    private JsonOutput(HttpResponse response, ResponseBuffer text)
        : base(text)
    {
        _response = response;
        _pipe = response.BodyWriter;
        _text = text;
    }

    /// <summary>Like <see cref="JsonText"/>, this leaves quotes in messages and non-ASCII names readable. Responses are never embedded in HTML.</summary>
    public static JavaScriptEncoder Encoder => JavaScriptEncoder.UnsafeRelaxedJsonEscaping;

    public HttpContext Context => _response.HttpContext;

    /// <summary>The size of the output since the last flush.</summary>
    public int PendingBytes => _sinceFlush + Uncommitted;

    /// <inheritdoc cref="ResponseBuffer.TakesFragments"/>
    public bool TakesFragments => _text.TakesFragments;

    /// <summary>Responds with a record, without the Prometheus envelope. By default a newline follows it, as in InfluxDB.</summary>
    public static Task RespondAsync<T>(HttpContext context, T body, JsonTypeInfo<T> type, bool newline = true, CancellationToken? stop = null)
    {
        context.Response.ContentType = "application/json";
        var output = new JsonOutput(context.Response);
        output.Serialize(body, type);
        output.Raw(newline ? "\n"u8 : ""u8);
        return output.EndAsync(stop ?? context.RequestAborted).AsTask();
    }

    /// <summary>Writes an array.</summary>
    public void Items<T>(IReadOnlyList<T> items, Action<JsonOutput, T> write)
    {
        Raw("["u8);
        for (int i = 0; i < items.Count; i++)
        {
            Raw(i == 0 ? ""u8 : ","u8);
            write(this, items[i]);
        }

        Raw("]"u8);
    }

    /// <summary>Writes an array of strings.</summary>
    public void Texts(IReadOnlyList<string> texts) => Items(texts, static (output, text) => output.Text(text));

    /// <summary>Writes a value with System.Text.Json.</summary>
    public void Serialize<T>(T value, JsonTypeInfo<T> type)
    {
        Commit();
        using var writer = new Utf8JsonWriter(_text, WriterOptions);
        JsonSerializer.Serialize(writer, value, type);
        _sinceFlush += (int)writer.BytesCommitted;
    }

    /// <summary>Like <see cref="Serialize"/>, but flushes as it goes, so that a value with lazy sequences takes bounded memory.</summary>
    /// <param name="value">The value.</param>
    /// <param name="type">Its type, from a context with <see cref="Encoder"/>.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public Task SerializeAsync<T>(T value, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        Commit();
        return JsonSerializer.SerializeAsync(new SerializerPipe(this), value, type, cancellationToken);
    }

    /// <inheritdoc cref="ResponseBuffer.Append"/>
    public void Append(GzipFragment fragment)
    {
        Commit();
        _text.Append(fragment);
        _sinceFlush += fragment.Bits.Length;
    }

    /// <inheritdoc/>
    public override void Commit()
    {
        _sinceFlush += Uncommitted;
        base.Commit();
    }

    /// <summary>Flushes once enough output has accumulated, waiting for a slow client.</summary>
    public ValueTask FlushIfLargeAsync(CancellationToken cancellationToken) =>
        PendingBytes < FlushBytes ? ValueTask.CompletedTask : FlushAsync(isLast: false, cancellationToken);

    /// <summary>Sends the rest of the response. If nothing was flushed yet, it is sent in one piece with a Content-Length.</summary>
    public async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        if (_isFlushed)
        {
            // The response is chunked. Send the final chunk now; otherwise the client waits until the request pipeline has finished.
            Commit();
            _text.Drain(isLast: true);
            await SendTimeout.WaitAsync(Context, _response.CompleteAsync(), cancellationToken);
            return;
        }

        await FlushAsync(isLast: true, cancellationToken);
    }

    private async ValueTask FlushAsync(bool isLast, CancellationToken cancellationToken)
    {
        Commit();
        _sinceFlush = 0;
        if (_isFlushed)
        {
            _text.Drain(isLast);
            await WaitAsync(_pipe.FlushAsync(cancellationToken), cancellationToken);
            return;
        }

        // The last chance to send an error instead. The first flush is canceled only if it waits: a partial one could not be followed by an error.
        cancellationToken.ThrowIfCancellationRequested();
        _text.Drain(isLast);
        _isFlushed = true;
        if (isLast && !_response.HasStarted)
        {
            _response.ContentLength = _text.DrainedBytes;
        }

        await WaitAsync(_pipe.FlushAsync(CancellationToken.None), cancellationToken);
    }

    private async ValueTask WaitAsync(ValueTask<FlushResult> flush, CancellationToken cancellationToken)
    {
        if (flush.IsCompleted)
        {
            await flush;
        }
        else
        {
            await SendTimeout.WaitAsync(Context, flush.AsTask(), cancellationToken);
        }
    }

    private sealed class SerializerPipe(JsonOutput output) : PipeWriter
    {
        private long _unflushedBytes;

        public override bool CanGetUnflushedBytes => true;

        public override long UnflushedBytes => _unflushedBytes;

        public override Memory<byte> GetMemory(int sizeHint = 0) => output._text.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => output._text.GetSpan(sizeHint);

        public override void Advance(int bytes)
        {
            output._text.Advance(bytes);
            (output._sinceFlush, _unflushedBytes) = (output._sinceFlush + bytes, _unflushedBytes + bytes);
        }

        public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            _unflushedBytes = 0;
            await output.FlushIfLargeAsync(cancellationToken);
            return default;
        }

        public override void CancelPendingFlush() => throw new NotSupportedException();

        public override void Complete(Exception? exception = null) => throw new NotSupportedException();
    }
}
