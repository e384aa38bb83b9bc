using System.Buffers.Binary;
using System.Globalization;
using System.Text.Json;

namespace Tsdb.Testing.Influx;

/// <summary>Converts MessagePack to JSON. A float always has an exponent, and InfluxDB's time extension becomes <c>{"ns":n}</c>.</summary>
public sealed class MessagePackJson
{
    private ReadOnlyMemory<byte> _rest;

    /// <summary>Returns each document of a response.</summary>
    public static IEnumerable<string> Documents(byte[] bytes)
    {
        var reader = new MessagePackJson { _rest = bytes };
        while (!reader._rest.IsEmpty)
        {
            yield return reader.Value();
        }
    }

    private string Value() => Take(1)[0] switch
    {
        < 0x80 and var small => $"{small}",
        < 0x90 and var map => Map(map & 0x0F),
        < 0xA0 and var array => Array(array & 0x0F),
        < 0xC0 and var text => Text(text & 0x1F),
        0xC0 => "null",
        0xC2 => "false",
        0xC3 => "true",
        0xC7 when Take(2) is [12, 5] => $$"""{"ns":{{((Int128)BinaryPrimitives.ReadInt64BigEndian(Take(8)) * 1_000_000_000) + Int32()}}}""",
        0xCB => BinaryPrimitives.ReadDoubleBigEndian(Take(8)).ToString("E16", CultureInfo.InvariantCulture),
        0xCF => $"{BinaryPrimitives.ReadUInt64BigEndian(Take(8))}",
        0xD3 => $"{BinaryPrimitives.ReadInt64BigEndian(Take(8))}",
        0xDB => Text(Int32()),
        0xDD => Array(Int32()),
        0xDF => Map(Int32()),
        var other => throw new FormatException($"Unexpected MessagePack type 0x{other:X2}."),
    };

    private string Map(int count) => $"{{{string.Join(',', Enumerable.Range(0, count).Select(_ => $"{Value()}:{Value()}"))}}}";

    private string Array(int count) => $"[{string.Join(',', Enumerable.Range(0, count).Select(_ => Value()))}]";

    private string Text(int length) => JsonSerializer.Serialize(System.Text.Encoding.UTF8.GetString(Take(length)));

    private int Int32() => BinaryPrimitives.ReadInt32BigEndian(Take(4));

    private ReadOnlySpan<byte> Take(int length)
    {
        ReadOnlySpan<byte> taken = _rest.Span[..length];
        _rest = _rest[length..];
        return taken;
    }
}
