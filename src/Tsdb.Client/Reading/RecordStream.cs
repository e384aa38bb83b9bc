using System.Net;
using System.Runtime.CompilerServices;
using Tsdb.Client.Transport;
using Tsdb.Model.Errors;
using Tsdb.Model.Records;

namespace Tsdb.Client.Reading;

/// <summary>Reads a chunked response of <c>/query</c>, one MessagePack document at a time. Not thread-safe.</summary>
internal sealed class RecordStream
{
    private readonly Stream _body;
    private byte[] _buffer = new byte[16 << 10];
    private int _length;

    private RecordStream(Stream body) => _body = body;

    /// <summary>Returns the parts of a response, and disposes its body.</summary>
    /// <exception cref="TsdbRequestException">The request or a statement failed.</exception>
    /// <exception cref="UnavailableException">The response broke off.</exception>
    public static async IAsyncEnumerable<RecordPart> ReadAsync(
        Connection connection, ApiResponse response, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using Stream body = (response.Status == HttpStatusCode.OK ? response.Stream : null) ?? throw response.ToError();
        var documents = new RecordStream(body);
        bool continues = true; // every statement has a document, and only its last is not partial
        while (await connection.ContinueAsync(response, documents.NextAsync, cancellationToken).ConfigureAwait(false) is { } document)
        {
            (RecordPart part, continues) = (response with { Body = document }).Read(InfluxStatements.Part);
            yield return part;
        }

        if (continues)
        {
            throw Connection.BrokenOff(response, new EndOfStreamException("It ends before its last chunk."));
        }
    }

    // Returns null at the end of the body.
    private async Task<byte[]?> NextAsync(CancellationToken cancellationToken)
    {
        (int end, long pending) = (0, 1);
        while (!MessagePack.TrySkip(_buffer.AsSpan(0, _length), ref end, ref pending))
        {
            if (_length == _buffer.Length)
            {
                Array.Resize(ref _buffer, checked(_length * 2));
            }

            int count = await _body.ReadAsync(_buffer.AsMemory(_length), cancellationToken).ConfigureAwait(false);
            if (count == 0)
            {
                return _length == 0 ? null : throw new EndOfStreamException("It ends within a chunk.");
            }

            _length += count;
        }

        byte[] document = _buffer[..end];
        _buffer.AsSpan(end.._length).CopyTo(_buffer);
        _length -= end;
        return document;
    }
}
