using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Time;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary>Receives line protocol over UDP, and passes each datagram to the server's HTTP pipeline. Registered only if UDP is on.</summary>
/// <remarks>
/// Datagrams are not joined, because each has its own receive time and an invalid one must not affect the next. Concurrent writers share an fsync instead. The
/// queue absorbs bursts, startup and failovers.
/// </remarks>
internal sealed partial class UdpListener(
    UdpOptions udp, DatabaseHost host, InProcessWriter writer, UdpOutcomes outcomes, TimeProvider time, ILogger<UdpListener> logger)
    : IHostedLifecycleService, IDisposable
{
    /// <summary>The memory limit of the queue.</summary>
    public const int MaxQueuedBytes = 32 << 20;

    private const int Writers = 32;
    private const int MaxDatagramBytes = 64 << 10;
    private const int SocketBufferBytes = 4 << 20; // the system may grant less

    private readonly Channel<Datagram> _queue = Channel.CreateUnbounded<Datagram>();
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _aborted = new();
    private Socket? _socket;
    private Task _work = Task.CompletedTask;
    private long _queuedBytes;

    /// <summary>The bound address; null before the start.</summary>
    public IPEndPoint? Address { get; private set; }

    /// <summary>Binds the port.</summary>
    /// <exception cref="SettingException">The address cannot be used.</exception>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        try
        {
            IPAddress address = ListenAddress.Bindable(udp.Listen.Address);
            _socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { ReceiveBufferSize = SocketBufferBytes };
            if (address.Equals(IPAddress.IPv6Any))
            {
                _socket.DualMode = true;
            }

            _socket.Bind(new IPEndPoint(address, udp.Listen.Port));
            Address = (IPEndPoint?)_socket.LocalEndPoint;
            return Task.CompletedTask;
        }
        catch (SocketException error)
        {
            throw new SettingException(
                $"The server cannot listen on UDP {udp.Listen}: {error.Message.TrimEnd('.')}. Choose another address with {UdpSettings.Listen.Option}.");
        }
    }

    /// <summary>Starts receiving, once the pipeline exists.</summary>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        _work = Task.WhenAll(Enumerable.Range(0, Writers).Select(_ => WriteAsync()).Append(Task.Run(() => ReceiveAsync(_socket!), CancellationToken.None)));
        LogListening(logger, Address, udp.Database);
        return Task.CompletedTask;
    }

    /// <summary>Stops receiving, and writes the queued datagrams while the server is still running.</summary>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await using CancellationTokenRegistration onTimeout = cancellationToken.Register(_aborted.Cancel);
        await _stopping.CancelAsync();
        await _work;
    }

    /// <inheritdoc/>
    public void Dispose() => _socket?.Dispose(); // the token sources have no timer or wait handle

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task ReceiveAsync(Socket socket)
    {
        byte[] buffer = new byte[MaxDatagramBytes];
        long receivedNs = 0;
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                SocketReceiveFromResult result = await socket.ReceiveFromAsync(buffer, Address!, _stopping.Token);

                // The clock is coarse, and two datagrams with the same time would overwrite each other.
                long nowNs = Timestamps.FromDateTimeOffset(time.GetUtcNow());
                receivedNs = Math.Abs(nowNs - receivedNs) < Timestamps.NsPerMillisecond ? Math.Max(nowNs, receivedNs + 1) : nowNs;
                Enqueue(new Datagram(buffer[..result.ReceivedBytes], ((IPEndPoint)result.RemoteEndPoint).Address, receivedNs));
            }
            catch (SocketException error)
            {
                outcomes.Dropped(IPAddress.Any, error.Message.TrimEnd('.'));
            }
            catch (OperationCanceledException)
            {
                // The server is stopping.
            }
        }

        _queue.Writer.Complete();
    }

    private void Enqueue(Datagram datagram)
    {
        outcomes.Received();
        if (Volatile.Read(ref _queuedBytes) + datagram.SizeBytes > MaxQueuedBytes)
        {
            outcomes.Dropped(datagram.Sender, $"the queue of {MaxQueuedBytes >> 20} MiB is full");
            return;
        }

        Interlocked.Add(ref _queuedBytes, datagram.SizeBytes);
        _queue.Writer.TryWrite(datagram);
    }

    private async Task WriteAsync()
    {
        await host.WhenReady.WaitAsync(_stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await foreach (Datagram datagram in _queue.Reader.ReadAllAsync(CancellationToken.None))
        {
            Interlocked.Add(ref _queuedBytes, -datagram.SizeBytes);
            try
            {
                _aborted.Token.ThrowIfCancellationRequested();
                outcomes.Responded(datagram.Sender, await writer.WriteAsync(datagram.ToWrite(udp), _aborted.Token));
            }
            catch (Exception error)
            {
                outcomes.Dropped(datagram.Sender, error.Message.TrimEnd('.')); // as Kestrel does, a failed request does not end the listener
            }
        }
    }

    [LoggerMessage(3, LogLevel.Information, "Listening for line protocol on UDP {Address}, database {Database}")]
    private static partial void LogListening(ILogger logger, IPEndPoint? address, string database);
}
