using System.Text.Unicode;

namespace Tsdb.Tool.Migrating;

/// <summary>Reads the part of MessagePack that <c>/query</c> uses from a stream. See https://github.com/msgpack/msgpack/blob/master/spec.md.</summary>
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
    /// <exception cref="InvalidDataException">The type is another one.</exception>
    public async ValueTask<object?> ReadAsync()
    {
        await FillAsync(1);
        byte type = _buffer[_start++];
        int size = type switch
        {
            0xCC or 0xD0 or 0xD9 => 1,
            0xCD or 0xD1 or 0xDA or 0xDC or 0xDE => 2,
            0xCE or 0xD2 or 0xDB or 0xDD or 0xDF => 4,
            0xCB or 0xCF or 0xD3 => 8,
            _ => 0,
        };
        await FillAsync(size);
        long bits = 0;
        for (int i = 0; i < size; i++)
        {
            bits = (bits << 8) | _buffer[_start++];
        }

        return type switch
        {
            < 0x80 or >= 0xE0 => (long)(sbyte)type,
            < 0xA0 => type & 0x0F,
            < 0xC0 => await ReadTextAsync(type & 0x1F),
            0xC0 => null,
            0xC2 or 0xC3 => type == 0xC3,
            0xCB => BitConverter.Int64BitsToDouble(bits),
            >= 0xCC and <= 0xCF => (ulong)bits,
            >= 0xD0 and <= 0xD3 => bits << (64 - (8 * size)) >> (64 - (8 * size)),
            >= 0xD9 when bits > MaxLength => throw new InvalidDataException($"the length {bits} exceeds the limit of {MaxLength}"),
            >= 0xD9 and <= 0xDB => await ReadTextAsync((int)bits),
            >= 0xDC => (int)bits,
            _ => throw new InvalidDataException($"unexpected MessagePack type 0x{type:X2}"),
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
