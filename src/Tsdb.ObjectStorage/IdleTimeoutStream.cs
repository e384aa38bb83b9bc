using Tsdb.Model.Files;

namespace Tsdb.ObjectStorage;

/// <summary>An asynchronous connection with an idle timeout in both directions. When it expires, the connection is closed and pending calls fail.</summary>
internal sealed class IdleTimeoutStream : SequentialStream
{
    // Written bytes wait in the buffers of sockets and proxies, where their progress is invisible. Until the peer responds, they extend the timeout.
    private const int BytesPerTimeout = 4 << 20;
    private const int MaxBufferedBytes = 12 << 20;

    private readonly Stream _connection;
    private readonly TimeSpan _idleTimeout;
    private readonly Timer _timer;
    private volatile bool _timedOut;
    private volatile int _unansweredBytes;

    /// <summary>Wraps a connection and starts the idle timer.</summary>
    /// <param name="connection">The connection, owned from now on.</param>
    /// <param name="idleTimeout">The idle timeout.</param>
    public IdleTimeoutStream(Stream connection, TimeSpan idleTimeout)
    {
        _connection = connection;
        _idleTimeout = idleTimeout;
        _timer = new Timer(_ => Abort(), null, idleTimeout, Timeout.InfiniteTimeSpan);
    }

    /// <inheritdoc/>
    public override bool CanWrite => true;

    /// <inheritdoc/>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) => WatchAsync(async () =>
    {
        int read = await _connection.ReadAsync(buffer, cancellationToken);
        _unansweredBytes = 0;
        return read;
    });

    /// <inheritdoc/>
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => await WatchAsync(async () =>
    {
        _unansweredBytes = Math.Min(_unansweredBytes + buffer.Length, MaxBufferedBytes);
        await _connection.WriteAsync(buffer, cancellationToken);
        return buffer.Length;
    });

    /// <inheritdoc/>
    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <inheritdoc/>
    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <inheritdoc/>
    public override void Flush() => _connection.Flush();

    /// <inheritdoc/>
    public override Task FlushAsync(CancellationToken cancellationToken) => _connection.FlushAsync(cancellationToken);

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _timer.Dispose();
            _connection.Dispose();
        }

        base.Dispose(disposing);
    }

    private void RestartTimer() => _timer.Change(_idleTimeout * (1 + ((double)_unansweredBytes / BytesPerTimeout)), Timeout.InfiniteTimeSpan);

    private void Abort()
    {
        _timedOut = true;
        _connection.Dispose();
    }

    private async ValueTask<int> WatchAsync(Func<ValueTask<int>> transfer)
    {
        try
        {
            RestartTimer(); // idle time between requests is allowed, so the timer restarts here
            int transferred = await transfer();
            ObjectDisposedException.ThrowIf(_timedOut, this); // closing shuts the socket down first, which a pending read may see as the end of the response
            RestartTimer();
            return transferred;
        }
        catch (Exception closed) when (_timedOut && closed is IOException or ObjectDisposedException)
        {
            string message = $"The storage connection was idle for {_idleTimeout.TotalSeconds:0.#} s";
            throw new IOException(message, new TimeoutException(message, closed));
        }
    }
}
