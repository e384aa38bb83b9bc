using Tsdb.Ingest.Protobuf;

namespace Tsdb.AspNetCore.Endpoints.Otlp;

/// <summary>Encodes the two OTLP response messages in protobuf. Both have a number in field 1 and a string in field 2.</summary>
internal static class OtlpMessages
{
    private const byte NumberTag = 1 << 3;
    private const byte TextTag = (2 << 3) | 2;

    /// <summary>The message ExportMetricsServiceResponse; empty if there is nothing to report.</summary>
    public static byte[] Response(long rejectedPoints, string message)
    {
        if (message.Length == 0)
        {
            return [];
        }

        var response = new ProtobufWriter();
        response.Bytes(1, NumberAndText((ulong)rejectedPoints, message)); // the partial success
        return response.Written.ToArray();
    }

    /// <summary>The message google.rpc.Status.</summary>
    public static byte[] Status(int code, string message) => NumberAndText((ulong)code, message);

    /// <summary>Maps an HTTP status to a gRPC status code.</summary>
    public static int CodeOf(int httpStatus) => httpStatus switch
    {
        StatusCodes.Status401Unauthorized => 16,
        StatusCodes.Status403Forbidden => 7,
        StatusCodes.Status404NotFound or StatusCodes.Status405MethodNotAllowed or StatusCodes.Status415UnsupportedMediaType => 12,
        StatusCodes.Status413PayloadTooLarge => 8,
        StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable => 14, // UNAVAILABLE, which clients retry
        >= 500 => 13,
        _ => 3,
    };

    /// <summary>Returns the message of a <see cref="Status"/>; null if the bytes are not one.</summary>
    public static string? TextOf(ReadOnlySpan<byte> status)
    {
        if (status.Length < 2 || status[0] != NumberTag || status[1] >= 0x80 || status[2..] is not [TextTag, .. { } text])
        {
            return null;
        }

        int length = text.IndexOfAnyInRange((byte)0, (byte)0x7F) + 1; // of the varint, whose last byte alone is below 0x80
        return System.Text.Encoding.UTF8.GetString(text[length..]);
    }

    private static byte[] NumberAndText(ulong number, string text)
    {
        var message = new ProtobufWriter();
        message.Integer(1, number);
        message.Bytes(2, System.Text.Encoding.UTF8.GetBytes(text));
        return message.Written.ToArray();
    }
}
