using Google.Protobuf;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Reading;

/// <summary>The result of a query part as a stream that blocks for its next bytes. Not thread-safe.</summary>
/// <param name="chunks">The bytes.</param>
/// <param name="response">The response that they come from, which is owned; null if all have arrived.</param>
internal sealed class PartStream(IEnumerable<ByteString> chunks, GroupResponse? response) : SequentialStream
{
    private readonly IEnumerator<ByteString> _chunks = chunks.GetEnumerator();
    private ReadOnlyMemory<byte> _rest;

    /// <summary>Blocks for the early results of a response, and returns the result of each of its parts. The first owns the response.</summary>
    public static Stream?[] Open(GroupResponse response, int earlyCount)
    {
        var early = new List<ByteString>?[earlyCount];
        ShardReadPart part;
        do
        {
            part = response.Next() ?? throw new EndOfStreamException();
            foreach (EarlyChunk chunk in part.Early)
            {
                (early[chunk.Part] ??= []).Add(chunk.Content);
            }
        }
        while (part.Content.Count == 0);

        return
        [
            new PartStream(part.Content.Concat(response.ReadAll().SelectMany(next => next.Content)), response),
            .. early.Select(received => received is null ? null : new PartStream(received, response: null)),
        ];
    }

    public override int Read(Span<byte> buffer)
    {
        while (_rest.IsEmpty && !buffer.IsEmpty && _chunks.MoveNext())
        {
            _rest = _chunks.Current.Memory;
        }

        int length = Math.Min(buffer.Length, _rest.Length);
        _rest.Span[..length].CopyTo(buffer);
        _rest = _rest[length..];
        return length;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int ReadByte()
    {
        byte value = 0;
        return Read(new Span<byte>(ref value)) == 0 ? -1 : value;
    }

    protected override void Dispose(bool disposing)
    {
        _chunks.Dispose();
        response?.Dispose();
        base.Dispose(disposing);
    }
}
