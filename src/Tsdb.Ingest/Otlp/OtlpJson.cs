using System.Globalization;
using System.Text.Json;
using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Otlp;

/// <summary>Converts OTLP/JSON metrics requests to protobuf. Stateless.</summary>
/// <remarks>
/// The input is protobuf JSON with hex-encoded IDs. Integers may be strings, non-finite doubles are strings, and unknown fields are ignored. Source:
/// https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding.
/// </remarks>
internal static class OtlpJson
{
    private const int MaxReasonLength = 200;

    /// <summary>Turns a request into protobuf.</summary>
    /// <exception cref="MalformedMessageException">The JSON is malformed, or a field has an invalid value.</exception>
    public static byte[] ToProtobuf(ReadOnlySpan<byte> json)
    {
        byte[] message = new byte[Convert(json, [])];
        Convert(json, message);
        return message;
    }

    /// <summary>Converts a request into the caller's buffer.</summary>
    /// <returns>The length of the protobuf. If it exceeds the buffer, the buffer's content is undefined.</returns>
    /// <exception cref="MalformedMessageException">The JSON is malformed, or a field has an invalid value.</exception>
    internal static long Convert(ReadOnlySpan<byte> json, Span<byte> destination)
    {
        ReadOnlySpan<byte> byteOrderMark = [0xEF, 0xBB, 0xBF];
        var reader = new Utf8JsonReader(json.StartsWith(byteOrderMark) ? json[byteOrderMark.Length..] : json);
        try
        {
            var message = new ProtobufSpanWriter(destination);
            reader.Read();
            WriteMessage(ref reader, JsonSchema.Request, ref message);
            reader.Read(); // nothing may follow
            return message.Length;
        }
        catch (Exception error) when (error is JsonException or FormatException or OverflowException or InvalidOperationException)
        {
            // The framework's messages can quote a whole value.
            string reason = error.Message.Length > MaxReasonLength ? error.Message[..MaxReasonLength] + "…" : error.Message.TrimEnd('.');
            throw new MalformedMessageException($"The body is not a valid OTLP/JSON request: {reason} (near byte {reader.TokenStartIndex}).");
        }
    }

    private static void WriteMessage(ref Utf8JsonReader reader, JsonSchema schema, ref ProtobufSpanWriter message)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            throw new FormatException("expected an object");
        }

        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            JsonField? field = schema.Find(reader.GetString()!);
            reader.Read();
            if (field is null)
            {
                reader.Skip();
            }
            else if (reader.TokenType == JsonTokenType.StartArray)
            {
                WriteArray(ref reader, field, ref message);
            }
            else if (reader.TokenType != JsonTokenType.Null)
            {
                WriteField(ref reader, field, ref message);
            }
        }
    }

    private static void WriteArray(ref Utf8JsonReader reader, JsonField field, ref ProtobufSpanWriter message)
    {
        // Explicit bounds and their counts expand from 2 bytes to 9. One element over the limit is enough to get the point rejected.
        int maxItems = field.Kind is JsonKind.Fixed64 or JsonKind.Double ? SeriesLimits.MaxHistogramBuckets + 1 : int.MaxValue;
        for (int items = 0; reader.Read() && reader.TokenType != JsonTokenType.EndArray; items++)
        {
            if (reader.TokenType == JsonTokenType.Null)
            {
                throw new FormatException("an array must not contain null");
            }

            if (items < maxItems)
            {
                WriteField(ref reader, field, ref message);
            }
            else
            {
                reader.Skip();
            }
        }
    }

    private static void WriteField(ref Utf8JsonReader reader, JsonField field, ref ProtobufSpanWriter message)
    {
        switch (field.Kind)
        {
            case JsonKind.Message:
                long start = message.BeginMessage(field.Number);
                WriteMessage(ref reader, field.Message!, ref message);
                message.EndMessage(start);
                break;
            case JsonKind.Text:
                message.Bytes(field.Number, ReadText(ref reader));
                break;
            case JsonKind.Base64:
                message.Bytes(field.Number, reader.GetBytesFromBase64());
                break;
            case JsonKind.Hex:
                message.Bytes(field.Number, System.Convert.FromHexString(ReadText(ref reader)));
                break;
            case JsonKind.Integer:
                message.Integer(field.Number, (ulong)ReadInteger(ref reader));
                break;
            case JsonKind.Int64:
                message.Integer(field.Number, (ulong)(long)ReadInteger(ref reader));
                break;
            case JsonKind.Signed:
                message.Signed(field.Number, (int)ReadInteger(ref reader));
                break;
            case JsonKind.Fixed64:
                message.Fixed(field.Number, (ulong)ReadInteger(ref reader));
                break;
            case JsonKind.SignedFixed64:
                message.Fixed(field.Number, (ulong)(long)ReadInteger(ref reader));
                break;
            case JsonKind.Double:
                message.Fixed(field.Number, BitConverter.DoubleToUInt64Bits(ReadDouble(ref reader)));
                break;
            case JsonKind.Temporality:
                message.Integer(field.Number, ReadTemporality(ref reader));
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    // Invalid UTF-8 is left to the checks of labels, as it is in protobuf.
    private static ReadOnlySpan<byte> ReadText(scoped ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.String)
        {
            throw new FormatException("expected a string");
        }

        if (!reader.ValueIsEscaped)
        {
            return reader.ValueSpan;
        }

        byte[] text = new byte[reader.ValueSpan.Length];
        return text.AsSpan(0, reader.CopyString(text));
    }

    // Casting the result to the field's type throws if it is out of range.
    private static decimal ReadInteger(ref Utf8JsonReader reader)
    {
        if (reader.TokenType is JsonTokenType.True or JsonTokenType.False)
        {
            return reader.GetBoolean() ? 1 : 0;
        }

        decimal number = reader.TokenType == JsonTokenType.String
            ? decimal.Parse(ReadText(ref reader), NumberStyles.Float, CultureInfo.InvariantCulture)
            : reader.GetDecimal();
        return decimal.IsInteger(number) ? number : throw new FormatException("expected an integer, not a fraction");
    }

    private static double ReadDouble(ref Utf8JsonReader reader) => reader.TokenType == JsonTokenType.String
        ? double.Parse(ReadText(ref reader), NumberStyles.Float, CultureInfo.InvariantCulture) // reads NaN and Infinity, too
        : reader.GetDouble();

    private static ulong ReadTemporality(ref Utf8JsonReader reader) => (reader.TokenType == JsonTokenType.String ? reader.GetString() : null) switch
    {
        "AGGREGATION_TEMPORALITY_UNSPECIFIED" => (ulong)Temporality.Unspecified,
        "AGGREGATION_TEMPORALITY_DELTA" => (ulong)Temporality.Delta,
        "AGGREGATION_TEMPORALITY_CUMULATIVE" => (ulong)Temporality.Cumulative,
        _ => (ulong)ReadInteger(ref reader),
    };
}
