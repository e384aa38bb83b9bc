using System.Buffers.Binary;
using System.Net;
using System.Text.Json.Nodes;
using Apache.Arrow;
using Apache.Arrow.Ipc;
using Google.Protobuf;

namespace Tsdb.Server.Tests.Endpoints.Influx3;

/// <summary>A finished Flight call over cleartext HTTP/2.</summary>
/// <param name="Status">The gRPC status.</param>
/// <param name="Message">The text of the status.</param>
/// <param name="Warnings">The Warning headers.</param>
/// <param name="Messages">The FlightData messages.</param>
internal sealed record FlightCall(string Status, string Message, string Warnings, List<byte[]> Messages)
{
    public string Authorization { get; init; } = "";

    public static Task<FlightCall> QueryAsync(RunningServer server, string query) => SendAsync(server, Framed(TicketOf(query)));

    public static string TicketOf(string query) => new JsonObject { ["database"] = "d", ["sql_query"] = query, ["query_type"] = "influxql" }.ToJsonString();

    public static byte[] Framed(string ticket) => Framed(FlightSqlClient.Message(ticket));

    public static byte[] Framed(byte[] message)
    {
        byte[] body = [0, 0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(body.AsSpan(1), message.Length);
        return body;
    }

    public static HttpRequestMessage RequestOf(byte[] body, string method = "DoGet") => new(HttpMethod.Post, $"/arrow.flight.protocol.FlightService/{method}")
    {
        Version = HttpVersion.Version20,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        Content = new ByteArrayContent(body) { Headers = { ContentType = new("application/grpc") } },
    };

    public static async Task<FlightCall> SendAsync(RunningServer server, byte[] body, string method = "DoGet")
    {
        using HttpRequestMessage request = RequestOf(body, method);
        using HttpResponseMessage response = await server.Client.SendAsync(request);
        return await OfAsync(response);
    }

    public static async Task<FlightCall> OfAsync(HttpResponseMessage response)
    {
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.OK));
        var messages = new List<byte[]>();
        for (Memory<byte> rest = await response.Content.ReadAsByteArrayAsync(); !rest.IsEmpty; rest = rest[(5 + messages[^1].Length)..])
        {
            messages.Add(rest.Slice(5, BinaryPrimitives.ReadInt32BigEndian(rest.Span[1..])).ToArray());
        }

        return new FlightCall(FieldOf("grpc-status"), Uri.UnescapeDataString(FieldOf("grpc-message")), FieldOf("Warning"), messages)
        {
            Authorization = FieldOf("Authorization"),
        };

        string FieldOf(string name) =>
            string.Join(',', response.Headers.Concat(response.TrailingHeaders).Where(field => field.Key == name).SelectMany(field => field.Value));
    }

    /// <summary>Reads an IPC stream.</summary>
    public static (Schema Schema, List<RecordBatch> Batches) Read(byte[] stream)
    {
        using var reader = new ArrowStreamReader(stream);
        var batches = new List<RecordBatch>();
        while (reader.ReadNextRecordBatch() is { } batch)
        {
            batches.Add(batch);
        }

        return (reader.Schema, batches);
    }

    /// <summary>Returns the rows of record batches as text.</summary>
    public static IEnumerable<string> RowsOf(IEnumerable<RecordBatch> batches) =>
        from batch in batches
        from row in Enumerable.Range(0, batch.Length)
        select string.Join('|', batch.Arrays.Select(object? (array) => array switch
        {
            _ when array.IsNull(row) => "null",
            StringArray strings => strings.GetString(row),
            BooleanArray flags => flags.GetValue(row),
            DoubleArray floats => floats.Values[row],
            Date32Array dates => dates.Values[row],
            StructArray members => $"({RowsOf([new RecordBatch(batch.Schema, members.Fields, batch.Length)]).ElementAt(row)})",
            BinaryArray schemas => string.Join(' ', Read(schemas.GetBytes(row).ToArray()).Schema.FieldsList.Select(field => field.Name)),
            Int32Array integers => integers.Values[row],
            UInt64Array integers => integers.Values[row],
            _ => ((PrimitiveArray<long>)array).Values[row],
        }));

    public (Schema Schema, List<RecordBatch> Batches) Read()
    {
        Assert.That(Status, Is.EqualTo("0"), Message);
        using var stream = new MemoryStream();
        foreach (byte[] message in Messages)
        {
            using var fields = new CodedInputStream(message);
            while (fields.ReadTag() is not 0 and uint tag)
            {
                ReadOnlySpan<byte> bytes = fields.ReadBytes().Span;
                stream.Write(tag >> 3 == 2 ? [0xFF, 0xFF, 0xFF, 0xFF, .. BitConverter.GetBytes(bytes.Length)] : []);
                stream.Write(bytes);
            }
        }

        return Read(stream.ToArray());
    }
}
