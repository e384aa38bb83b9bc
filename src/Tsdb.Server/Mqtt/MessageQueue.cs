using System.Threading.Channels;
using MQTTnet;
using MQTTnet.Protocol;
using Tsdb.Model.Time;

namespace Tsdb.Server.Mqtt;

/// <summary>A message that has not been acknowledged.</summary>
/// <param name="Received">The message.</param>
/// <param name="ReceivedNs">The time of its receipt.</param>
/// <param name="IsReplay">True if it was retained, and is sent only because its filter has been subscribed since.</param>
internal sealed record Delivery(MqttApplicationMessageReceivedEventArgs Received, long ReceivedNs, bool IsReplay)
{
    private const int OverheadBytes = 700;

    public MqttApplicationMessage Message => Received.ApplicationMessage;

    /// <summary>True if the broker has no copy.</summary>
    public bool IsUnrepeatable => Message.QualityOfServiceLevel == MqttQualityOfServiceLevel.AtMostOnce;

    /// <summary>The approximate memory that it takes.</summary>
    public long SizeBytes => Message.Payload.Length + (3L * Message.Topic.Length) + OverheadBytes;
}

/// <summary>The messages of one connection, from their receipt until they are stored. One writer and one reader.</summary>
/// <remarks>
/// When a QoS 1 message does not fit, the queue closes. What it has is still stored and acknowledged, and the broker repeats the rest on the next connection.
/// Disconnecting first would repeat the queued messages too, and would never end if one window of them exceeds the queue. The QoS 0 messages that arrive
/// meanwhile are late: they are stored while the connection closes.
/// </remarks>
internal sealed class MessageQueue(MqttReport report, TimeProvider time)
{
    private const int MaxBytes = 32 << 20;
    private const int MaxBatchBytes = 2 << 20;
    private const int MaxBatchMessages = 1000; // which limits the repeats after a crash, on a broker without a window

    private readonly Channel<Delivery> _messages = Channel.CreateUnbounded<Delivery>(new UnboundedChannelOptions { SingleReader = true });
    private readonly Channel<Delivery> _late = Channel.CreateUnbounded<Delivery>(new UnboundedChannelOptions { SingleReader = true });
    private readonly List<Delivery> _batch = [];
    private readonly BatchPace _pace = new(time);
    private long _bytes;

    public long Bytes => Volatile.Read(ref _bytes);

    private int RepeatableInBatch => _batch.Count(delivery => !delivery.IsUnrepeatable);

    /// <summary>Takes a message. It never waits, because the queue of MQTTnet has no limit.</summary>
    public void Add(MqttApplicationMessageReceivedEventArgs received, bool isReplay)
    {
        received.AutoAcknowledge = false;
        var delivery = new Delivery(received, Timestamps.FromDateTimeOffset(time.GetUtcNow()), isReplay);
        bool fits = Bytes == 0 || Bytes + delivery.SizeBytes <= MaxBytes;
        if (fits && TryQueue(delivery))
        {
            Interlocked.Add(ref _bytes, delivery.SizeBytes);
        }
        else if (!delivery.IsUnrepeatable)
        {
            Close();
        }
        else if (!isReplay) // a replay is no loss
        {
            report.Dropped(1, fits ? "the connection is closing" : $"the queue of {MaxBytes >> 20} MiB is full");
        }
    }

    public void Close() => _messages.Writer.TryComplete();

    /// <summary>Accepts no more late messages.</summary>
    public void CloseLate() => _late.Writer.TryComplete();

    /// <summary>Releases the last batch, and waits for the next. It is empty once the queue is closed and drained.</summary>
    public Task<List<Delivery>> TakeAsync(CancellationToken cancellationToken) => TakeAsync(_messages, cancellationToken);

    /// <summary>Does the same for the late messages.</summary>
    public Task<List<Delivery>> TakeLateAsync(CancellationToken cancellationToken) => TakeAsync(_late, cancellationToken);

    /// <summary>Closes the queue, and reports the messages that are lost with it, or may be stored again.</summary>
    public void Abandon()
    {
        report.MayRepeat(RepeatableInBatch, "the subscriber stopped");
        foreach (Channel<Delivery> channel in new[] { _messages, _late })
        {
            channel.Writer.TryComplete();
            while (channel.Reader.TryRead(out Delivery? next))
            {
                _batch.Add(next);
            }
        }

        int lost = _batch.Count(delivery => delivery is { IsUnrepeatable: true, IsReplay: false }); // a replay is no loss
        report.Dropped(lost, "they could not be stored before the subscriber stopped");
        _batch.Clear();
        Volatile.Write(ref _bytes, 0);
    }

    private bool TryQueue(Delivery delivery)
    {
        if (_messages.Writer.TryWrite(delivery))
        {
            return true;
        }

        return delivery.IsUnrepeatable && _late.Writer.TryWrite(delivery);
    }

    private async Task<List<Delivery>> TakeAsync(ChannelReader<Delivery> source, CancellationToken cancellationToken)
    {
        Interlocked.Add(ref _bytes, -_batch.Sum(delivery => delivery.SizeBytes));
        _batch.Clear();
        await source.WaitToReadAsync(cancellationToken);
        await _pace.WaitAsync(cancellationToken);
        long bytes = 0;
        while (bytes < MaxBatchBytes && _batch.Count < MaxBatchMessages && source.TryRead(out Delivery? next))
        {
            _batch.Add(next);
            bytes += next.SizeBytes;
        }

        _pace.Start(RepeatableInBatch);
        return _batch;
    }
}
