using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Storage.Sending;
using Tsdb.Storage.Threads;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Runs one endpoint with one configuration: sends while this node is the primary, and otherwise stays ready to take over.</summary>
internal sealed class EndpointQueue : IAsyncDisposable
{
    private static readonly TimeSpan RoleInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDrain = TimeSpan.FromSeconds(5); // what is left is sent after the restart

    private readonly RemoteWriteContext _context;
    private readonly CancellationTokenSource _draining = new();
    private readonly CancellationTokenSource _stopping;
    private readonly Task _loop;

    /// <summary>Starts the endpoint.</summary>
    /// <param name="context">The shared parts.</param>
    /// <param name="config">Its configuration.</param>
    /// <param name="externalLabels">Added to each series where absent.</param>
    /// <param name="progress">Its position, which the caller owns.</param>
    /// <param name="predecessor">Completes when an earlier queue no longer uses the position.</param>
    public EndpointQueue(RemoteWriteContext context, RemoteWriteConfig config, LabelSet externalLabels, SendProgress progress, Task predecessor)
    {
        (_context, ExternalLabels, Progress) = (context, externalLabels, progress);
        Statistics = new EndpointStatistics(config, context.Time, context.Logger);
        _stopping = new CancellationTokenSource(Timeout.InfiniteTimeSpan, context.Time);
        _loop = Task.Run(() => RunAsync(predecessor));
    }

    public EndpointStatistics Statistics { get; }

    public LabelSet ExternalLabels { get; }

    public SendProgress Progress { get; }

    /// <summary>Sends what has been written, unless the receiver fails or takes too long, and stops.</summary>
    public async ValueTask DisposeAsync()
    {
        _stopping.CancelAfter(MaxDrain);
        await _draining.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        _draining.Dispose();
        _stopping.Dispose();
    }

    private async Task RunAsync(Task predecessor)
    {
        await predecessor.ConfigureAwait(false);
        await new BackgroundLoop("remote_write", TimeSpan.Zero, _context.Time, new Backoff(RoleInterval))
            .RunAsync(() => _context.IsPrimary() ? LeadAsync() : FollowAsync(), Statistics.Restart, _draining.Token).ConfigureAwait(false);
    }

    private async Task FollowAsync()
    {
        var replicaPosition = new ReplicaSendPosition(_context, Progress);
        while (!_context.IsPrimary())
        {
            await replicaPosition.AdvanceAsync(_draining.Token).ConfigureAwait(false);
            await Task.Delay(RoleInterval, _context.Time, _draining.Token).ConfigureAwait(false);
        }

        string from = Timestamps.ToText(Progress.Position.SentBeforeNs);
        _context.Logger.TakingOver(Statistics.Title, from);
    }

    private async Task LeadAsync()
    {
        using var sender = new RoundSender(_context, Statistics, _draining.Token);
        using var term = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        Task sending = Task.Run(() => new PrimarySender(_context, Statistics, Progress, sender, ExternalLabels).RunAsync(_draining.Token, term.Token));
        Task[] tasks = [sending, SendMetadataAsync(sender, term.Token)];
        try
        {
            while (!sending.IsCompleted && _context.IsPrimary())
            {
                await sending.WaitAsync(RoleInterval, _context.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            await term.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Statistics.Pending = 0;
        }

        await Task.WhenAll(tasks.Where(task => task.IsFaulted)).ConfigureAwait(false);
        if (!_context.IsPrimary() && Progress.Position.SentBeforeNs < _context.NowNs - SendPosition.OverlapNs)
        {
            Statistics.Gap(Progress.Position.SentBeforeNs, "this node is no longer the primary, and the next one repeats only the last 2 minutes");
        }
    }

    private async Task SendMetadataAsync(RoundSender sender, CancellationToken cancellationToken)
    {
        while (Statistics.Config is { Version: RemoteWriteVersion.V1, Metadata: { IsSent: true } metadata })
        {
            await Task.Delay(metadata.Interval, _context.Time, cancellationToken).ConfigureAwait(false);
            await sender.SendMetadataAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
