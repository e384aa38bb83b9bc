using System.Buffers.Binary;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Endpoints.Otlp;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>The framing of a gRPC message: a flag for compression, and the length.</summary>
internal static class GrpcFrame
{
    private const int PrefixBytes = 5;

    /// <summary>Returns the only message of a body.</summary>
    /// <exception cref="RequestException">There is not exactly one, or it is compressed.</exception>
    public static ReadOnlyMemory<byte> MessageOf(ReadOnlyMemory<byte> body)
    {
        if (body.Length < PrefixBytes || BinaryPrimitives.ReadUInt32BigEndian(body.Span[1..]) != body.Length - PrefixBytes)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, GrpcMessageReader.InvalidFramingMessage);
        }

        return body.Span[0] == 0
            ? body[PrefixBytes..]
            : throw new RequestException(StatusCodes.Status501NotImplemented, "A compressed message is not supported.");
    }

    public static void WritePrefix(HttpResponse response, int messageBytes)
    {
        Span<byte> prefix = response.BodyWriter.GetSpan(PrefixBytes);
        prefix[0] = 0;
        BinaryPrimitives.WriteInt32BigEndian(prefix[1..], messageBytes);
        response.BodyWriter.Advance(PrefixBytes);
    }
}
