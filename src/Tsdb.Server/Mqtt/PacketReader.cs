using System.Buffers.Binary;

namespace Tsdb.Server.Mqtt;

/// <summary>Reads the broker's packets through a buffer, and cuts off huge messages. Not thread-safe.</summary>
/// <remarks>
/// MQTTnet holds each packet whole, and a broker may send 256 MiB. So a message of 120 MB is passed on with its topic, its packet ID and a little over
/// 1 MiB of its payload, and the rest is discarded as it arrives. It is then counted and acknowledged like any other that is too large.
/// Stating a maximum packet size instead would work only in MQTT 5, and the broker would discard such messages without a trace.
/// </remarks>
internal sealed class PacketReader(Stream source, bool isVersion5)
{
    /// <summary>The largest payload that is stored.</summary>
    public const int MaxPayloadBytes = 1 << 20;

    private const int BufferBytes = 128 << 10; // holds the longest topic, of 64 KiB
    private const int MaxBodyBytes = MaxPayloadBytes + BufferBytes;
    private const int MaxHeaderBytes = 5;
    private const int Publish = 3;
    private const int QosBits = 0b110;

    private readonly byte[] _buffer = new byte[BufferBytes];
    private Memory<byte> _unread;
    private int _bytesToPass; // of the current packet
    private int _bytesToDiscard; // after those

    /// <inheritdoc cref="Stream.ReadAsync(Memory{byte}, CancellationToken)"/>
    public async ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken)
    {
        try
        {
            await (_bytesToPass == 0 ? BeginPacketAsync(cancellationToken) : RequireAsync(1, cancellationToken));
        }
        catch (EndOfStreamException)
        {
            return 0;
        }

        int length = Math.Min(_bytesToPass, Math.Min(destination.Length, _unread.Length));
        _unread[..length].CopyTo(destination);
        _unread = _unread[length..];
        _bytesToPass -= length;
        return length;
    }

    private async ValueTask BeginPacketAsync(CancellationToken cancellationToken)
    {
        while (_bytesToDiscard > 0)
        {
            await RequireAsync(1, cancellationToken);
            int length = Math.Min(_bytesToDiscard, _unread.Length);
            _unread = _unread[length..];
            _bytesToDiscard -= length;
        }

        // The byte of the type is followed by the length of the body, in groups of 7 bits.
        (int headerBytes, int bodyBytes, bool hasMore) = (1, 0, true);
        while (hasMore && headerBytes < MaxHeaderBytes)
        {
            await RequireAsync(headerBytes + 1, cancellationToken);
            byte group = _unread.Span[headerBytes];
            bodyBytes |= (group & 0x7F) << (7 * (headerBytes - 1));
            hasMore = group >= 0x80;
            headerBytes++;
        }

        _bytesToPass = headerBytes + bodyBytes;
        if (_unread.Span[0] >> 4 == Publish && bodyBytes > MaxBodyBytes)
        {
            await CutAsync(headerBytes, bodyBytes, cancellationToken);
        }
    }

    private async ValueTask CutAsync(int headerBytes, int bodyBytes, CancellationToken cancellationToken)
    {
        byte type = _unread.Span[0];
        if (isVersion5)
        {
            // The properties may reach beyond the cut. With a length of 0, they count as payload.
            await RequireAsync(headerBytes + sizeof(ushort), cancellationToken);
            int topicBytes = sizeof(ushort) + BinaryPrimitives.ReadUInt16BigEndian(_unread.Span[headerBytes..]);
            int propertiesStart = headerBytes + topicBytes + ((type & QosBits) == 0 ? 0 : sizeof(ushort));
            await RequireAsync(propertiesStart + 1, cancellationToken);
            _unread.Span[propertiesStart] = 0;
        }

        ReadOnlySpan<byte> header = [type, (MaxBodyBytes & 0x7F) | 0x80, ((MaxBodyBytes >> 7) & 0x7F) | 0x80, MaxBodyBytes >> 14];
        _unread = _unread[(headerBytes - header.Length)..];
        header.CopyTo(_unread.Span);
        (_bytesToPass, _bytesToDiscard) = (header.Length + MaxBodyBytes, bodyBytes - MaxBodyBytes);
    }

    private ValueTask RequireAsync(int count, CancellationToken cancellationToken) =>
        _unread.Length >= count ? ValueTask.CompletedTask : FillAsync(count, cancellationToken);

    private async ValueTask FillAsync(int count, CancellationToken cancellationToken)
    {
        int kept = _unread.Length;
        _unread.CopyTo(_buffer);
        int read = await source.ReadAtLeastAsync(_buffer.AsMemory(kept), count - kept, throwOnEndOfStream: true, cancellationToken);
        _unread = _buffer.AsMemory(0, kept + read);
    }
}
