using System.Text.Json;

namespace Tsdb.Tool.Querying;

/// <summary>Walks JSON documents as they arrive, holding only the value that is being read. Not thread-safe.</summary>
/// <remarks>For each member and item, the caller reads or skips exactly one value.</remarks>
/// <param name="body">The documents; the caller disposes the stream.</param>
/// <param name="echo">Gets all bytes, if not null.</param>
/// <param name="cancellationToken">Cancels the reads.</param>
internal sealed class JsonStreamReader(Stream body, JsonPrinter? echo, CancellationToken cancellationToken)
{
    private byte[] _buffer = new byte[64 << 10];
    private Memory<byte> _unread; // a part of the buffer
    private JsonReaderState _state = new(new JsonReaderOptions { AllowMultipleValues = true });
    private string _name = "";

    /// <summary>Returns true if another document follows.</summary>
    public async ValueTask<bool> HasDocumentAsync()
    {
        while (_unread.Span.IndexOfAnyExcept(" \t\r\n"u8) < 0)
        {
            if (!await TryReceiveAsync())
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Enters an object, and returns the name of each member.</summary>
    public async IAsyncEnumerable<string> MembersAsync()
    {
        await EnterAsync(JsonTokenType.StartObject);
        while (await NextAsync() == JsonTokenType.PropertyName)
        {
            yield return _name;
        }
    }

    /// <summary>Enters an array, and returns the index of each item.</summary>
    public async IAsyncEnumerable<long> ItemsAsync()
    {
        await EnterAsync(JsonTokenType.StartArray);
        for (long index = 0; await NextAsync(isTaken: false) != JsonTokenType.EndArray; index++)
        {
            yield return index;
        }

        await NextAsync();
    }

    /// <summary>Reads a whole value.</summary>
    public async ValueTask<JsonElement> ReadAsync()
    {
        JsonElement? value;
        while ((value = TryRead()) is null)
        {
            await ReceiveAsync();
        }

        return value.Value;
    }

    /// <summary>Skips a value of any size.</summary>
    public async ValueTask SkipAsync()
    {
        int depth = 0;
        do
        {
            depth += await NextAsync() switch
            {
                JsonTokenType.StartObject or JsonTokenType.StartArray => 1,
                JsonTokenType.EndObject or JsonTokenType.EndArray => -1,
                _ => 0,
            };
        }
        while (depth > 0);
    }

    private async ValueTask EnterAsync(JsonTokenType start)
    {
        if (await NextAsync() is var found && found != start)
        {
            throw new JsonException($"The response is malformed: it has {found} in place of {start}.");
        }
    }

    private async ValueTask<JsonTokenType> NextAsync(bool isTaken = true)
    {
        JsonTokenType token;
        while ((token = TryNext(isTaken)) == JsonTokenType.None)
        {
            await ReceiveAsync();
        }

        return token;
    }

    private JsonTokenType TryNext(bool isTaken)
    {
        var reader = new Utf8JsonReader(_unread.Span, isFinalBlock: false, _state);
        if (!reader.Read())
        {
            return JsonTokenType.None;
        }

        if (isTaken)
        {
            _name = reader.TokenType == JsonTokenType.PropertyName ? reader.GetString()! : _name;
            Take(reader);
        }

        return reader.TokenType;
    }

    private JsonElement? TryRead()
    {
        var reader = new Utf8JsonReader(_unread.Span, isFinalBlock: false, _state);
        if (!reader.Read() || !JsonElement.TryParseValue(ref reader, out JsonElement? value))
        {
            return null;
        }

        Take(reader);
        return value;
    }

    private void Take(in Utf8JsonReader reader) => (_unread, _state) = (_unread[(int)reader.BytesConsumed..], reader.CurrentState);

    private async ValueTask ReceiveAsync()
    {
        if (!await TryReceiveAsync())
        {
            throw new EndOfStreamException("The response is truncated.");
        }
    }

    // An incomplete value is parsed again from its start, so its known part at least doubles each time.
    private async ValueTask<bool> TryReceiveAsync()
    {
        int kept = _unread.Length;
        if (kept > _buffer.Length / 2)
        {
            _buffer = new byte[checked(_buffer.Length * 2)];
        }

        _unread.CopyTo(_buffer);
        int count = await body.ReadAtLeastAsync(_buffer.AsMemory(kept), Math.Max(1, kept), throwOnEndOfStream: false, cancellationToken);
        echo?.Write(_buffer.AsSpan(kept, count));
        _unread = _buffer.AsMemory(0, kept + count);
        return count > 0;
    }
}
