using System.Text.Unicode;
using Tsdb.Model.Formatting;

namespace Tsdb.Tool.Migrating;

/// <summary>Reads one <see cref="MessagePackToken"/> at a time from a stream.</summary>
/// <param name="read">Reads from the stream, and returns 0 at its end.</param>
internal sealed class MessagePackReader(Func<Memory<byte>, ValueTask<int>> read)
{
    private const int MaxLength = 32 << 20; // InfluxDB accepts requests of 25 MB

    private byte[] _buffer = new byte[1 << 14];
    private int _start;
    private int _end;

    public ValueTask<bool> HasMoreAsync() => TryFillAsync(1);

    /// <summary>Reads the header of an array or a map, and returns the number of its items or pairs.</summary>
    public async ValueTask<int> ReadCountAsync() => await ReadAsync() as int? ?? throw new InvalidDataException("expected an array or a map");

    /// <summary>Reads an array of scalars.</summary>
    public async ValueTask<object?[]> ReadArrayAsync() => await ReadAsync(await ReadCountAsync());

    /// <summary>Reads a map of scalars, as alternating keys and values.</summary>
    public async ValueTask<object?[]> ReadMapAsync() => await ReadAsync(2 * await ReadCountAsync());

    /// <summary>Returns null, a bool, long, ulong, double, string or <see cref="InvalidText"/>; for an array or a map, its count as an int.</summary>
    /// <exception cref="EndOfStreamException">The stream ends early.</exception>
    /// <exception cref="FormatException">The type is another one.</exception>
    public async ValueTask<object?> ReadAsync()
    {
        MessagePackToken token;
        while (!MessagePackToken.TryRead(_buffer.AsSpan(_start.._end), out token))
        {
            await FillAsync(token.HeaderBytes);
        }

        _start += token.HeaderBytes;
        return token.Kind switch
        {
            not (MessagePackKind.Text or MessagePackKind.Array or MessagePackKind.Map) => token.Scalar,
            _ when token.Number > MaxLength => throw new InvalidDataException($"the length {token.Number} exceeds the limit of {MaxLength}"),
            MessagePackKind.Text => await ReadTextAsync((int)token.Number),
            _ => (int)token.Number,
        };
    }

    private async ValueTask<object?[]> ReadAsync(int count)
    {
        object?[] values = new object?[count];
        for (int i = 0; i < count; i++)
        {
            values[i] = await ReadAsync();
        }

        return values;
    }

    private async ValueTask<object> ReadTextAsync(int length)
    {
        await FillAsync(length);
        ReadOnlySpan<byte> bytes = _buffer.AsSpan(_start, length);
        _start += length;
        string text = System.Text.Encoding.UTF8.GetString(bytes);
        return Utf8.IsValid(bytes) ? text : new InvalidText(text);
    }

    private async ValueTask FillAsync(int length)
    {
        if (_end - _start < length && !await TryFillAsync(length))
        {
            throw new EndOfStreamException("the response is truncated");
        }
    }

    private async ValueTask<bool> TryFillAsync(int length)
    {
        Span<byte> unread = _buffer.AsSpan(_start.._end);
        _buffer = length > _buffer.Length ? new byte[length] : _buffer;
        unread.CopyTo(_buffer);
        (_start, _end) = (0, unread.Length);
        while (_end < length && await read(_buffer.AsMemory(_end)) is > 0 and int count)
        {
            _end += count;
        }

        return _end >= length;
    }
}
