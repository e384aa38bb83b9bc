using Apache.Arrow;
using Google.Protobuf;

namespace Tsdb.Server.Tests.Endpoints.Influx3;

/// <summary>Makes the calls of Flight SQL, each with the same headers.</summary>
internal sealed class FlightSqlClient(RunningServer server, params (string Name, string Value)[] headers)
{
    /// <summary>Encodes strings, bytes and integers as fields that are numbered from 1. A null is absent.</summary>
    public static byte[] Message(params object?[] fields)
    {
        using var bytes = new MemoryStream();
        using var output = new CodedOutputStream(bytes);
        foreach ((int index, object? value) in fields.Index().Where(field => field.Item is not null))
        {
            output.WriteTag(index + 1, value is int ? WireFormat.WireType.Varint : WireFormat.WireType.LengthDelimited);
            if (value is int number)
            {
                output.WriteInt32(number);
            }
            else
            {
                output.WriteBytes(value is string text ? ByteString.CopyFromUtf8(text) : ByteString.CopyFrom((byte[])value!));
            }
        }

        output.Flush();
        return bytes.ToArray();
    }

    public static byte[] Packed(string type, params object?[] fields) => Message($"type.googleapis.com/arrow.flight.protocol.sql.{type}", Message(fields));

    /// <summary>Returns a nested field.</summary>
    public static byte[] FieldOf(byte[] message, params int[] path) => path.Aggregate(message, (outer, field) =>
    {
        using var input = new CodedInputStream(outer);
        while (input.ReadTag() >> 3 != field)
        {
            input.SkipLastField();
        }

        return input.ReadBytes().ToByteArray();
    });

    public static byte[] TicketOf(FlightCall info) => FieldOf(info.Messages.Single(), 3, 1);

    public async Task<FlightCall> CallAsync(string method, byte[] message)
    {
        using HttpRequestMessage request = FlightCall.RequestOf(FlightCall.Framed(message), method);
        System.Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        using HttpResponseMessage response = await server.Client.SendAsync(request);
        return await FlightCall.OfAsync(response);
    }

    public Task<FlightCall> InfoAsync(string command, params object?[] fields) => CallAsync("GetFlightInfo", Message(2, Packed(command, fields)));

    /// <summary>Returns the rows of a command, which must have the announced schema, or else the status and its text.</summary>
    public async Task<string> RunAsync(string command, params object?[] fields)
    {
        FlightCall info = await InfoAsync(command, fields);
        FlightCall call = info.Status == "0" ? await CallAsync("DoGet", TicketOf(info)) : info;
        if (call.Status != "0")
        {
            return $"status {call.Status}: {call.Message}";
        }

        (Schema schema, List<RecordBatch> batches) = call.Read();
        Assert.That(ColumnsOf(schema), Is.EqualTo(ColumnsOf(FlightCall.Read(FieldOf(info.Messages[0], 1)).Schema)));
        return string.Join("; ", FlightCall.RowsOf(batches));
    }

    public Task<string> QueryAsync(string query) => RunAsync("CommandStatementQuery", query);

    private static IEnumerable<string> ColumnsOf(Schema schema) => schema.FieldsList.Select(field => $"{field.Name} {field.DataType.Name} {field.IsNullable}");
}
