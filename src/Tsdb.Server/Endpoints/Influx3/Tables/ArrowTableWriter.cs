using System.Buffers;
using System.Buffers.Binary;
using Apache.Arrow;
using Apache.Arrow.Ipc;
using Tsdb.InfluxQL;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>Sends a table as an Arrow IPC stream, or as the messages of Flight's <c>DoGet</c>. Not thread-safe.</summary>
/// <param name="response">The response.</param>
/// <param name="layout">The table.</param>
/// <param name="warnings">Read when the response starts.</param>
/// <param name="isFlight">True to send each IPC message as a <c>FlightData</c> in a gRPC frame.</param>
internal sealed class ArrowTableWriter(HttpResponse response, TableLayout layout, IReadOnlyCollection<string> warnings, bool isFlight)
    : ITableWriter, IDisposable
{
    // Together they keep a batch below 2 MiB unless one row is larger. By default, gRPC clients reject a message of more than 4 MiB.
    private const int BatchBytes = 512 << 10;
    private const int MaxStepCells = 32 << 10;
    private const int MaxStepTextBytes = 512 << 10;

    private const int IpcPrefixBytes = 8; // a marker, and the length of the header
    private const int GrpcPrefixBytes = 5; // the flag for compression, and the length of the message
    private const uint HeaderField = 2;
    private const uint BodyField = 1000;

    private readonly ArrowColumn[] _columns = [.. layout.Columns.Select(column => new ArrowColumn(column, ArrowSchemas.TypeOf(column, layout)))];
    private readonly MemoryStream _message = new();
    private Schema? _schema; // null until it is sent, as is _ipc
    private ArrowStreamWriter? _ipc;
    private int _rows;

    /// <inheritdoc/>
    public async ValueTask WriteAsync(InfluxSeries series, CancellationToken cancellationToken)
    {
        for (int start = 0; start < series.RowCount;)
        {
            (int count, int bytes) = (StepOf(series, start), 0);
            foreach (ArrowColumn column in _columns)
            {
                column.Append(series, start, count);
                bytes += column.Bytes;
            }

            (start, _rows) = (start + count, _rows + count);
            if (bytes >= BatchBytes)
            {
                cancellationToken.ThrowIfCancellationRequested();
                WriteBatch();
                await response.BodyWriter.FlushAsync(cancellationToken);
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        WriteBatch();
        if (!isFlight)
        {
            _ipc!.WriteEnd();
            WriteMessage();
        }

        await response.BodyWriter.FlushAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _ipc?.Dispose();
        _message.Dispose();
        System.Array.ForEach(_columns, column => column.Dispose());
    }

    private int StepOf(InfluxSeries series, int start)
    {
        for (int count = Math.Min(series.RowCount - start, 1 + (MaxStepCells / _columns.Length)); ; count /= 2)
        {
            long textBytes = 0;
            foreach (ArrowColumn column in _columns)
            {
                textBytes += column.TextBytesOf(series, start, count);
            }

            if (textBytes <= MaxStepTextBytes || count == 1)
            {
                return count;
            }
        }
    }

    private void WriteBatch()
    {
        if (_ipc is null)
        {
            _schema = ArrowSchemas.Of(layout, warnings);
            _ipc = new ArrowStreamWriter(_message, _schema, leaveOpen: true);
            _ipc.WriteStart();
            WriteMessage();
        }

        if (_rows > 0)
        {
            using var batch = new RecordBatch(_schema, _columns.Select(column => column.ToArray()), _rows);
            _ipc.WriteRecordBatch(batch);
            WriteMessage();
            System.Array.ForEach(_columns, column => column.Clear());
            _rows = 0;
        }
    }

    private void WriteMessage()
    {
        ReadOnlySpan<byte> rest = _message.GetBuffer().AsSpan(0, (int)_message.Length);
        if (isFlight)
        {
            ReadOnlySpan<byte> header = rest.Slice(IpcPrefixBytes, BinaryPrimitives.ReadInt32LittleEndian(rest[sizeof(int)..]));
            rest = rest[(IpcPrefixBytes + header.Length)..];
            var start = new ProtobufWriter();
            start.Bytes(HeaderField, header);
            start.Head(BodyField, rest.Length);
            Span<byte> prefix = stackalloc byte[GrpcPrefixBytes];
            prefix[0] = 0;
            BinaryPrimitives.WriteInt32BigEndian(prefix[1..], start.Length + rest.Length);
            response.BodyWriter.Write(prefix);
            response.BodyWriter.Write(start.Written);
        }

        response.BodyWriter.Write(rest);
        _message.SetLength(0);
    }
}
