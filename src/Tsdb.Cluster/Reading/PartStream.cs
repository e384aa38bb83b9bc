using Google.Protobuf;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Reading;

/// <summary>The result of a query part as a stream that blocks for its next bytes. Not thread-safe.</summary>
/// <param name="response">The response. Owned.</param>
internal sealed class PartStream(GroupResponse response) : SequentialStream
{
    private readonly IEnumerator<ByteString> _chunks = response.ReadAll().SelectMany(part => part.Content).GetEnumerator();
    private ReadOnlyMemory<byte> _rest;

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
        response.Dispose();
        base.Dispose(disposing);
    }
}
