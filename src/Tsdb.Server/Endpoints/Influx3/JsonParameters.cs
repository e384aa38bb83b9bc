using System.Buffers.Binary;
using System.Text.Json;
using Microsoft.Extensions.Primitives;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Ingest;
using Tsdb.Ingest.Protobuf;
using Tsdb.Server.Endpoints.Otlp;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>Reads a request's parameters from a JSON object: the body of a POST, or the ticket of a Flight call.</summary>
internal static class JsonParameters
{
    /// <summary>The member of a ticket that names its language. SQL is the default.</summary>
    public const string QueryType = "query_type";

    private const int GrpcPrefixBytes = 5;
    private const uint TicketTag = (1 << 3) | 2;
    private const int ParsingFactor = 12; // the document's index, and the members in UTF-16

    private const string NotATicket = "The ticket must be a JSON object with database, sql_query and \"query_type\":\"influxql\". Only InfluxQL is supported";

    /// <summary>Reads a body, whatever its content type.</summary>
    /// <exception cref="RequestException">It is not a JSON object.</exception>
    public static async Task<RequestParameters> ReadBodyAsync(HttpContext context, long maxBytes)
    {
        using PooledBytes body = await ReadAsync(context, maxBytes);
        return Parse(context, body.Memory, name => name, "The body must be a JSON object with the parameters");
    }

    /// <summary>Reads the message of <c>DoGet</c>. The members of its ticket get the names that they have in a body.</summary>
    /// <exception cref="RequestException">It is not a ticket of InfluxDB 3.</exception>
    public static async Task<RequestParameters> ReadTicketAsync(HttpContext context, long maxBytes)
    {
        using PooledBytes body = await ReadAsync(context, maxBytes);
        return Parse(
            context,
            TicketOf(body.Memory.Span),
            name => name switch { "database" or "namespace_name" or "bucket" or "bucket-name" => "db", "sql_query" => "q", _ => name },
            NotATicket);
    }

    private static async Task<PooledBytes> ReadAsync(HttpContext context, long maxBytes)
    {
        await using RequestBody body = await RequestBody.OpenAsync(context, maxBytes, HttpSettings.MaxRequestBytes);
        return await PooledBytes.ReadAsync(context, body.Reader, maxBytes) ?? throw new RequestTooLargeException(maxBytes, HttpSettings.MaxRequestBytes.Key);
    }

    private static byte[] TicketOf(ReadOnlySpan<byte> body)
    {
        if (body.Length < GrpcPrefixBytes || BinaryPrimitives.ReadUInt32BigEndian(body[1..]) != body.Length - GrpcPrefixBytes)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, GrpcMessageReader.InvalidFramingMessage);
        }

        if (body[0] != 0)
        {
            throw new RequestException(StatusCodes.Status501NotImplemented, "A compressed ticket is not supported.");
        }

        var message = new ProtobufReader(body[GrpcPrefixBytes..]);
        return message.TryReadTag(out uint tag) && tag == TicketTag && message.TryReadBytes(out ReadOnlySpan<byte> ticket)
            ? ticket.ToArray()
            : throw new RequestException(StatusCodes.Status400BadRequest, $"{NotATicket}.");
    }

    private static RequestParameters Parse(HttpContext context, ReadOnlyMemory<byte> json, Func<string, string> nameOf, string expectation)
    {
        RequestMemory.Of(context).Reserve((long)json.Length * ParsingFactor);
        var fields = new Dictionary<string, StringValues>(StringComparer.OrdinalIgnoreCase);
        try
        {
            using var document = JsonDocument.Parse(json);
            foreach (JsonProperty member in document.RootElement.EnumerateObject().Where(member => member.Value.ValueKind != JsonValueKind.Null))
            {
                if (!fields.TryAdd(nameOf(member.Name), member.Value.ValueKind == JsonValueKind.String ? member.Value.GetString() : member.Value.GetRawText()))
                {
                    throw RequestException.InvalidParameter(member.Name, "it is repeated");
                }
            }
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException) // the latter for another kind of value, or invalid Unicode
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"{expectation}: {error.Message}");
        }

        return RequestParameters.WithBody(context, new FormCollection(fields));
    }
}
