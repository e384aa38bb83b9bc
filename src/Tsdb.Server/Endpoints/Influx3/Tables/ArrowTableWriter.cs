using Apache.Arrow;
using Tsdb.AspNetCore.Endpoints.Influx3.Tables;
using Tsdb.AspNetCore.Transport;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>Sends a table as an Arrow IPC stream, or as the messages of Flight's <c>DoGet</c>. Not thread-safe.</summary>
/// <param name="response">The response.</param>
/// <param name="layout">The table.</param>
/// <param name="messages">Read when the response starts.</param>
/// <param name="isFlight">True to send each IPC message as a <c>FlightData</c> in a gRPC frame.</param>
internal sealed class ArrowTableWriter(HttpResponse response, ResultLayout layout, TableMessages messages, bool isFlight)
    : ITableWriter, IDisposable
{
    // Together they keep a batch below 2 MiB unless one row is larger. By default, gRPC clients reject a message of more than 4 MiB.
    private const int BatchBytes = 512 << 10;
    private const int MaxStepCells = 32 << 10;
    private const int MaxStepTextBytes = 512 << 10;

    // By ResultColumn.Index, so a struct is replaced by its members.
    private readonly ArrowColumn[] _columns =
        [.. layout.Columns.SelectMany(column => column.IsStruct ? column.Members : [column]).Select(column => new ArrowColumn(column))];

    private ArrowMessages? _messages; // null until the schema is sent
    private int _rows;

    /// <inheritdoc/>
    public async ValueTask WriteAsync(TableRows rows, CancellationToken cancellationToken)
    {
        for (int start = 0; start < rows.Count;)
        {
            (int count, int bytes) = (StepOf(rows, start), 0);
            foreach (ArrowColumn column in _columns)
            {
                column.Append(rows, start, count);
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
        _messages!.WriteEnd();
        await response.BodyWriter.FlushAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _messages?.Dispose();
        System.Array.ForEach(_columns, column => column.Dispose());
    }

    private int StepOf(TableRows rows, int start)
    {
        for (int count = Math.Min(rows.Count - start, 1 + (MaxStepCells / _columns.Length)); ; count /= 2)
        {
            long textBytes = 0;
            foreach (ArrowColumn column in _columns)
            {
                textBytes += column.TextBytesOf(rows, start, count);
            }

            if (textBytes <= MaxStepTextBytes || count == 1)
            {
                return count;
            }
        }
    }

    private void WriteBatch()
    {
        if (_messages is null)
        {
            ResponseAdmission.Admit(response.HttpContext, 2L * _columns.Sum(column => column.Bytes)); // in the columns, and as a message
            _messages = new ArrowMessages(response, ArrowSchemas.Of(layout, messages), isFlight);
        }

        if (_rows > 0)
        {
            _messages.WriteBatch(layout.Columns.Select(ArrayOf), _rows);
            System.Array.ForEach(_columns, column => column.Clear());
            _rows = 0;
        }
    }

    private IArrowArray ArrayOf(ResultColumn column) => column.IsStruct
        ? new StructArray(ArrowSchemas.TypeOf(column), _rows, [.. column.Members.Select(ArrayOf)], ArrowBuffer.Empty)
        : _columns[column.Index].ToArray();
}
