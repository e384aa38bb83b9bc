using System.Threading.Channels;
using Tsdb.Model.Labels;
using Tsdb.Tool.PrometheusData;

namespace Tsdb.Tool.Sending;

/// <summary>Reads a Prometheus data directory on one thread and writes its messages concurrently. Used once.</summary>
/// <param name="series">The directory's content.</param>
/// <param name="messages">Turns it into messages.</param>
/// <param name="target">Where they go.</param>
/// <param name="stats">Counts what arrived.</param>
internal sealed class PrometheusImport(PrometheusSeries series, ImportMessages messages, IMessageTarget target, SendStats stats)
{
    /// <summary>Imports everything; completes when it is durable.</summary>
    /// <param name="writers">The number of messages in flight.</param>
    /// <param name="cancellationToken">Cancels the import; running it again completes it.</param>
    public async Task RunAsync(int writers, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var channel = Channel.CreateBounded<(byte[] Message, long Samples)>(writers);
        Task writing = Task.WhenAll(Enumerable.Range(0, writers).Select(_ => GuardAsync(() => WriteAllAsync(channel.Reader, stop.Token), stop)));
        Task reading = Task.Run(() => GuardAsync(() => ReadAllAsync(channel.Writer, stop.Token), stop), CancellationToken.None);
        Task all = Task.WhenAll(reading, writing);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (all.Exception?.InnerExceptions.FirstOrDefault(failure => failure is not OperationCanceledException) is { } cause)
        {
            throw cause; // the other writers stopped only because this one failed
        }

        await all;
        await target.CompleteAsync(cancellationToken);
    }

    private async Task ReadAllAsync(ChannelWriter<(byte[] Message, long Samples)> writer, CancellationToken cancellationToken)
    {
        await foreach ((LabelSet labels, ReadOnlyMemory<SampleSeries.Entry> samples) in series.ReadAsync(cancellationToken))
        {
            foreach ((byte[], long) full in messages.Add(labels, samples))
            {
                await writer.WriteAsync(full, cancellationToken);
            }
        }

        if (messages.Take() is { Samples: > 0 } rest)
        {
            await writer.WriteAsync(rest, cancellationToken);
        }

        writer.Complete();
    }

    private async Task WriteAllAsync(ChannelReader<(byte[] Message, long Samples)> reader, CancellationToken cancellationToken)
    {
        await foreach ((byte[] message, long samples) in reader.ReadAllAsync(cancellationToken))
        {
            await target.WriteAsync(message, cancellationToken);
            stats.AddSent(samples, message.Length);
        }
    }

    private static async Task GuardAsync(Func<Task> work, CancellationTokenSource stop)
    {
        try
        {
            await work();
        }
        catch
        {
            await stop.CancelAsync();
            throw;
        }
    }
}
