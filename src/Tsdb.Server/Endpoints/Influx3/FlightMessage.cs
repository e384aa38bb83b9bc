using System.Text.Unicode;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>A small protobuf message of Flight, whose fields are found by their numbers.</summary>
/// <remarks>Reading a malformed one throws <see cref="RequestException"/>.</remarks>
internal sealed class FlightMessage(ReadOnlyMemory<byte> bytes)
{
    private const string TypePrefix = "type.googleapis.com/arrow.flight.protocol.sql.";
    private const uint LengthDelimited = 2;
    private const int MaxRepeats = 1000; // the longest list is that of the about 100 kinds of SqlInfo

    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>Creates a message of strings, bytes or messages, whose fields are numbered from 1.</summary>
    public static ProtobufWriter Of(params ReadOnlySpan<ReadOnlyMemory<byte>> fields)
    {
        var message = new ProtobufWriter();
        for (int i = 0; i < fields.Length; i++)
        {
            message.Bytes((uint)i + 1, fields[i].Span);
        }

        return message;
    }

    /// <summary>Wraps a message of Flight SQL in an <c>Any</c>.</summary>
    public static ProtobufWriter Pack(string type, ProtobufWriter message) => Of(System.Text.Encoding.UTF8.GetBytes(TypePrefix + type), message.WrittenMemory);

    /// <summary>The inverse of <see cref="Pack"/>.</summary>
    public (string Type, FlightMessage Message) Unpack() =>
        Text(1) is { } url && url.StartsWith(TypePrefix, StringComparison.Ordinal) ? (url[TypePrefix.Length..], Nested(2)) : throw Malformed();

    /// <summary>Returns a message or bytes; empty if the field is absent.</summary>
    public FlightMessage Nested(uint field) => All(field).LastOrDefault() ?? new FlightMessage(default);

    public string? Text(uint field) => Texts(field).LastOrDefault();

    public IEnumerable<string> Texts(uint field) =>
        All(field).Select(value => Utf8.IsValid(value.Bytes.Span) ? System.Text.Encoding.UTF8.GetString(value.Bytes.Span) : throw Malformed());

    /// <summary>Returns the values of a field of integers, packed or not.</summary>
    public List<ulong> Integers(uint field)
    {
        List<ulong> values = [];
        foreach (FlightMessage packed in All(field))
        {
            for (var reader = new ProtobufReader(packed.Bytes.Span); !reader.IsAtEnd;)
            {
                values.Add(values.Count < MaxRepeats && reader.TryReadVarint(out ulong value) ? value : throw Malformed());
            }
        }

        return values;
    }

    private static RequestException Malformed() => new(StatusCodes.Status400BadRequest, "The request is not a valid message of Flight SQL.");

    // The bytes of each value, without a length.
    private List<FlightMessage> All(uint field)
    {
        List<FlightMessage> values = [];
        for (var reader = new ProtobufReader(bytes.Span); !reader.IsAtEnd;)
        {
            if (!reader.TryReadTag(out uint tag) || values.Count == MaxRepeats)
            {
                throw Malformed();
            }

            int start = reader.Position;
            if ((tag & 7) == LengthDelimited)
            {
                start = reader.TryReadBytes(out ReadOnlySpan<byte> value) ? reader.Position - value.Length : throw Malformed();
            }
            else if (!reader.TrySkip(tag))
            {
                throw Malformed();
            }

            if (tag >> 3 == field)
            {
                values.Add(new FlightMessage(bytes[start..reader.Position]));
            }
        }

        return values;
    }
}
