using Tsdb.Model.Files;

namespace Tsdb.Server.Mqtt;

/// <summary>Finds the end of a session's backlog, by a ping in one write with CONNECT. Safe for one reader and one writer.</summary>
/// <remarks>
/// Aedes, whose backlog cannot be told from replays, answers such a ping only after it has sent the whole backlog. It answers later pings at once, and so one
/// that a relay has delayed. MQTTnet can neither send a ping that early nor report the response, so this reads the packet headers.
/// </remarks>
/// <param name="connection">The connection, above TLS.</param>
internal sealed class BacklogBarrier(Stream connection) : SequentialStream
{
    private const int Publish = 3;
    private const int PingResponse = 13;

    private int _unansweredPings;
    private long _messages;
    private long _messagesBefore = long.MaxValue;
    private bool _hasConnected;
    private int? _lengthShift; // set while a packet's length is being read
    private int _bodyBytes; // that remain of the current packet

    /// <summary>The number of messages that have preceded the barrier; <see cref="long.MaxValue"/> until it is passed.</summary>
    public long MessagesBefore => Volatile.Read(ref _messagesBefore);

    public bool IsPassed => MessagesBefore != long.MaxValue;

    public override bool CanWrite => true;

    private static ReadOnlySpan<byte> Ping => [0xC0, 0];

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        IsPassed ? connection.ReadAsync(buffer, cancellationToken) : ReadAndScanAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!_hasConnected || buffer.Span.SequenceEqual(Ping))
        {
            Interlocked.Increment(ref _unansweredPings);
        }

        (buffer, _hasConnected) = (_hasConnected ? buffer : (byte[])[.. buffer.Span, .. Ping], true);
        return connection.WriteAsync(buffer, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        connection.Dispose();
        base.Dispose(disposing);
    }

    private async ValueTask<int> ReadAndScanAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int length = await connection.ReadAsync(buffer, cancellationToken);
        for (ReadOnlySpan<byte> rest = buffer.Span[..length]; !rest.IsEmpty && !IsPassed;)
        {
            rest = rest[Scan(rest)..];
        }

        return length;
    }

    // Returns the number of bytes that it has consumed.
    private int Scan(ReadOnlySpan<byte> bytes)
    {
        if (_lengthShift is { } shift)
        {
            _bodyBytes |= (bytes[0] & 0x7F) << shift;
            _lengthShift = bytes[0] >= 0x80 ? shift + 7 : null;
            return 1;
        }

        if (_bodyBytes > 0)
        {
            int skipped = Math.Min(_bodyBytes, bytes.Length);
            _bodyBytes -= skipped;
            return skipped;
        }

        _messages += bytes[0] >> 4 == Publish ? 1 : 0;
        if (bytes[0] >> 4 == PingResponse && Interlocked.Decrement(ref _unansweredPings) == 0)
        {
            Volatile.Write(ref _messagesBefore, _messages);
        }

        _lengthShift = 0;
        return 1;
    }
}
