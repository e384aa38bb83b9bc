using Tsdb.Ingest.Protobuf;

namespace Tsdb.Import.Exposition;

/// <summary>Enumerates the fields of a protobuf message. Every member throws <see cref="FormatException"/> for a malformed one.</summary>
internal ref struct ProtobufFields(ReadOnlySpan<byte> message)
{
    private const int Varint = 0;
    private const int Fixed64 = 1;
    private const int Delimited = 2;

    private ProtobufReader _reader = new(message);
    private uint _wireType;

    /// <summary>The number of the current field.</summary>
    public int Number { get; private set; }

    /// <summary>The value of a varint, or the bits of a 64-bit field.</summary>
    public ulong Integer { get; private set; }

    /// <summary>The content of a length-delimited field; otherwise empty.</summary>
    public ReadOnlySpan<byte> Bytes { get; private set; }

    public readonly double Double => BitConverter.UInt64BitsToDouble(Integer);

    /// <summary>The value of an sint field.</summary>
    public readonly long Signed => ProtobufReader.Unfold(Integer);

    public static FormatException Malformed() => new("the body is not a sequence of length-delimited io.prometheus.client.MetricFamily messages");

    /// <summary>Returns the last field with a number; an empty one if there is none.</summary>
    public static ProtobufFields Find(ReadOnlySpan<byte> message, int number)
    {
        ProtobufFields found = default;
        for (var field = new ProtobufFields(message); field.MoveNext();)
        {
            found = field.Number == number ? field : found;
        }

        return found;
    }

    public bool MoveNext()
    {
        if (_reader.IsAtEnd)
        {
            return false;
        }

        ulong integer = 0;
        ReadOnlySpan<byte> bytes = default;
        bool isRead = _reader.TryReadTag(out uint tag) && (tag & 7) switch
        {
            Varint => _reader.TryReadVarint(out integer),
            Fixed64 => _reader.TryReadFixed64(out integer),
            Delimited => _reader.TryReadBytes(out bytes),
            _ => _reader.TrySkip(tag),
        };
        Bytes = bytes;
        (Number, _wireType, Integer) = isRead ? ((int)(tag >> 3), tag & 7, integer) : throw Malformed();
        return true;
    }

    /// <summary>Adds the values of a repeated sint or double field, which may be packed.</summary>
    public readonly void AddTo(List<double> values, bool isDouble)
    {
        if (_wireType != Delimited)
        {
            values.Add(isDouble ? Double : Signed);
        }

        for (var packed = new ProtobufReader(Bytes); !packed.IsAtEnd;)
        {
            values.Add(!(isDouble ? packed.TryReadFixed64(out ulong bits) : packed.TryReadVarint(out bits)) ? throw Malformed()
                : isDouble ? BitConverter.UInt64BitsToDouble(bits) : ProtobufReader.Unfold(bits));
        }
    }
}
