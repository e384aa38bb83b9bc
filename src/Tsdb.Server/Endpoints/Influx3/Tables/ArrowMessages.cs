using System.Buffers;
using System.Buffers.Binary;
using Apache.Arrow;
using Apache.Arrow.Ipc;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>Writes the IPC messages of a table to a response, without flushing it. Not thread-safe.</summary>
internal sealed class ArrowMessages : IDisposable
{
    private const int IpcPrefixBytes = 8; // a marker, and the length of the header
    private const uint HeaderField = 2;
    private const uint BodyField = 1000;

    private readonly MemoryStream _message = new();
    private readonly HttpResponse _response;
    private readonly Schema _schema;
    private readonly ArrowStreamWriter _ipc;
    private readonly bool _isFlight;

    /// <summary>Writes the schema. For Flight, each message is a <c>FlightData</c> in a gRPC frame.</summary>
    public ArrowMessages(HttpResponse response, Schema schema, bool isFlight)
    {
        _response = response;
        _schema = schema;
        _isFlight = isFlight;
        _ipc = new ArrowStreamWriter(_message, schema, leaveOpen: true);
        _ipc.WriteStart();
        WriteMessage();
    }

    public void WriteBatch(IEnumerable<IArrowArray> columns, int rows)
    {
        using var batch = new RecordBatch(_schema, columns, rows);
        _ipc.WriteRecordBatch(batch);
        WriteMessage();
    }

    public void WriteEnd()
    {
        if (!_isFlight)
        {
            _ipc.WriteEnd();
            WriteMessage();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _ipc.Dispose();
        _message.Dispose();
    }

    private void WriteMessage()
    {
        ReadOnlySpan<byte> rest = _message.GetBuffer().AsSpan(0, (int)_message.Length);
        if (_isFlight)
        {
            ReadOnlySpan<byte> header = rest.Slice(IpcPrefixBytes, BinaryPrimitives.ReadInt32LittleEndian(rest[sizeof(int)..]));
            rest = rest[(IpcPrefixBytes + header.Length)..];
            var start = new ProtobufWriter();
            start.Bytes(HeaderField, header);
            start.Head(BodyField, rest.Length);
            GrpcFrame.WritePrefix(_response, start.Length + rest.Length);
            _response.BodyWriter.Write(start.Written);
        }

        _response.BodyWriter.Write(rest);
        _message.SetLength(0);
    }
}
