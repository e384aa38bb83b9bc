using Tsdb.Model.Labels;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Silences;
using Tsdb.Monitoring.Sources;
using Tsdb.Monitoring.Webhooks;
using Tsdb.Storage.Threads;

namespace Tsdb.Monitoring.Notifying;

/// <summary>Delivers the queue of one webhook, with a pause before each message in which alerts gather. Safe for concurrent use.</summary>
internal sealed class WebhookSender(MonitoringServices services, NotifierTelemetry telemetry, WebhookOptions options) : IAlertDestination, IAsyncDisposable
{
    private const int MaxBatchCount = 1000;

    private static readonly Backoff Retry = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));

    // Most redirects turn a POST into a GET, whose success would hide the loss of the message.
    // A receiver of HTTP/1.0 closes its connection unannounced, so that a message right after another would fail.
    private static readonly HttpClientConfig Http =
        new() { FollowsRedirects = false, ReusesConnections = false, Proxy = new ProxyConfig { IsFromEnvironment = true } };

    private readonly WebhookEncoder _encoder = new(options.Config, services, reason => telemetry.Logger.TemplateFailed(options.Name, reason));
    private readonly HttpMessageInvoker _client = Http.CreateClient(services);
    private readonly CancellationTokenSource _draining = new();
    private readonly CancellationTokenSource _stopping = new(Timeout.InfiniteTimeSpan, services.Time);
    private readonly Lock _gate = new();
    private readonly WebhookQueue _queue = new(options); // guarded by _gate
    private Task? _loop; // guarded by _gate; null while no entry is due
    private ITimer? _timer; // guarded by _gate; starts the loop at the end of a group's interval
    private int _batchCount = MaxBatchCount; // used by the loop
    private volatile string? _error;
    private long _sent;
    private long _errors;

    public WebhookOptions Options => options;

    public string Name => options.Name;

    public long Sent => Interlocked.Read(ref _sent);

    public long Errors => Interlocked.Read(ref _errors);

    public int Queued => Locked(() => _queue.Count);

    /// <summary>Why the last request failed; null if it did not.</summary>
    public string? Error => _error;

    /// <inheritdoc cref="WebhookEncoder.PrintsNoValue"/>
    public bool PrintsNoValue => _encoder.PrintsNoValue;

    /// <inheritdoc cref="WebhookQueue.IsOwed"/>
    public bool IsOwed(LabelSet alert) => Locked(() => _queue.IsOwed(alert));

    /// <inheritdoc cref="WebhookQueue.IsOpen"/>
    public bool IsOpen(LabelSet alert) => Locked(() => _queue.IsOpen(alert));

    /// <inheritdoc cref="WebhookQueue.AssumeMuted"/>
    public void AssumeMuted(IEnumerable<QueuedAlert> alerts)
    {
        lock (_gate)
        {
            _queue.AssumeMuted(alerts.Where(Takes), services.Time.GetUtcNow());
        }
    }

    /// <inheritdoc cref="WebhookQueue.Assume"/>
    public void Assume(IEnumerable<QueuedAlert> alerts, string? replacedTenant = null)
    {
        lock (_gate)
        {
            _queue.Assume(alerts.Where(Takes), replacedTenant);
        }
    }

    /// <summary>Returns true if an alert is meant for this webhook.</summary>
    public bool Takes(QueuedAlert alert) => options.Tenants.Contains(alert.Tenant) && AlertMatchers.AllMatch(options.Config.Matchers, alert.Alert.Labels);

    /// <summary>Queues the news among the alerts that it takes.</summary>
    public void Add(QueuedAlert[] alerts)
    {
        lock (_gate)
        {
            telemetry.Drop(_queue.Add(alerts.Where(Takes), services.Time.GetUtcNow()), Name, "its queue is full");
            Schedule();
        }
    }

    /// <summary>Sends a test message once, past the queue. Returns why that failed; null if it did not.</summary>
    public async Task<string?> TestAsync() =>
        (await PostAsync(WebhookMessage.Test(Name, options.ExternalUrl(), services.Time.GetUtcNow())).ConfigureAwait(false))?.Reason;

    /// <summary>Sends what is queued until a request fails or the time is up, and stops.</summary>
    public async ValueTask DisposeAsync()
    {
        _stopping.CancelAfter(options.Timeout);
        await _draining.CancelAsync().ConfigureAwait(false);
        Task? loop;
        lock (_gate)
        {
            _queue.EndIntervals();
            Schedule();
            _timer?.Dispose();
            loop = _loop;
        }

        await (loop ?? Task.CompletedTask).ConfigureAwait(false);
        telemetry.Drop(Queued, Name, "it could not be reached before the shutdown; rules send their last state again after a start");
        _client.Dispose();
        _draining.Dispose();
        _stopping.Dispose();
    }

    private T Locked<T>(Func<T> read)
    {
        lock (_gate)
        {
            return read();
        }
    }

    // Starts the loop, now or when an entry is due.
    private void Schedule()
    {
        lock (_gate)
        {
            if (_loop is not null || _queue.NextWait(services.Time.GetUtcNow()) is not { } wait)
            {
                return;
            }

            if (wait == TimeSpan.Zero)
            {
                _loop = Task.Run(RunAsync);
                return;
            }

            _timer ??= services.Time.CreateTimer(_ => Schedule(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _timer.Change(wait, Timeout.InfiniteTimeSpan);
        }
    }

    // Ends the loop under the lock, so that the next alert starts another.
    private bool Continues()
    {
        lock (_gate)
        {
            if (_queue.NextWait(services.Time.GetUtcNow()) == TimeSpan.Zero)
            {
                return true;
            }

            _loop = null;
            Schedule();
            return false;
        }
    }

    private async Task RunAsync()
    {
        int failures = 0;
        WebhookFailure? failure = null;
        _batchCount = MaxBatchCount;
        while (Continues())
        {
            TimeSpan[] pauses = [options.GroupWait, Retry.After(failures), failure?.RetryAfter ?? TimeSpan.Zero];
            await Task.Delay(pauses.Max(), services.Time, _draining.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            bool isDraining = _draining.IsCancellationRequested;
            await (options.Silences?.RefreshAsync() ?? Task.CompletedTask).ConfigureAwait(false); // so that a silence holds from its acknowledgment
            if (!DiscardReplaced())
            {
                continue;
            }

            failure = await SendGatheredAsync().ConfigureAwait(false);
            if (failure is null && failures > 0)
            {
                telemetry.Logger.Recovered(Name);
            }

            if (failure is null or { IsRejection: true })
            {
                failures = 0;
            }
            else if (isDraining)
            {
                return;
            }
            else if (++failures == 1)
            {
                telemetry.Logger.Retrying(Name, failure.Reason);
            }
        }
    }

    // What a replaced primary has queued would arrive after the newer messages of its successor, which restores those alerts. Returns true if any is left.
    private bool DiscardReplaced()
    {
        Func<bool>?[] replaced = [.. Locked(_queue.Senders).Where(isResponsible => isResponsible?.Invoke() == false)];
        return Locked(() =>
        {
            _queue.Discard(alert => replaced.Contains(alert.IsResponsible));
            return _queue.Count > 0;
        });
    }

    // Sends a message for each group that has gathered. Without groups it sends only one, since ntfy limits the rate.
    private async Task<WebhookFailure?> SendGatheredAsync()
    {
        long last = Locked(() => _queue.Added);
        WebhookFailure? failure;
        do
        {
            // A receiver that has rejected a message gets only the changes.
            WebhookBatch? batch = Locked(() => _queue.Peek(_batchCount, listsUnchanged: _batchCount == MaxBatchCount, services.Time.GetUtcNow()));
            failure = batch is null ? null : await SendAsync(batch).ConfigureAwait(false);
        }
        while (options.Config.HasGroups && failure is null or { IsRejection: true } && DiscardReplaced() && HasMore());

        return failure;

        bool HasMore() => Locked(() => _queue.HasAnyOfFirst(last, services.Time.GetUtcNow()));
    }

    // A rejected message is halved until it is small enough for the receiver, or has only the alert that is to blame. Then its texts are.
    private async Task<WebhookFailure?> SendAsync(WebhookBatch batch)
    {
        WebhookMessage message = _encoder.Fit(batch.ToMessage(Name, options.ExternalUrl()));
        int count = message.Alerts.Length;
        WebhookFailure? failure = await PostAsync(message).ConfigureAwait(false);
        while (failure is { IsRejection: true } && count == 1 && _encoder.Shorten(message) is { } shorter)
        {
            failure = await PostAsync(message = shorter).ConfigureAwait(false);
            if (failure is null)
            {
                telemetry.Logger.Shortened(Name, message.MaxTextBytes);
            }
        }

        if (failure is { IsRejection: true } && count > 1)
        {
            _batchCount = count / 2;
        }
        else if (failure is null or { IsRejection: true })
        {
            if (failure is not null)
            {
                telemetry.Drop(count, Name, failure.Reason);
            }

            _batchCount = Math.Min(2 * _batchCount, MaxBatchCount);
            lock (_gate)
            {
                _queue.Complete(batch, count, isAccepted: failure is null, services.Time.GetUtcNow());
            }
        }

        return failure;
    }

    private async Task<WebhookFailure?> PostAsync(WebhookMessage message)
    {
        WebhookFailure? failure;
        try
        {
            using var timeout = new CancellationTokenSource(options.Timeout, services.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stopping.Token);
            using HttpRequestMessage request = _encoder.Encode(message);
            using HttpResponseMessage response = await _client.SendAsync(request, either.Token).ConfigureAwait(false);
            failure = response.IsSuccessStatusCode ? null : WebhookFailure.Of(response, services.Time.GetUtcNow());
        }
        catch (Exception error)
        {
            failure = WebhookFailure.Of(error);
        }

        Interlocked.Add(ref _sent, message.Alerts.Length);
        Interlocked.Add(ref _errors, failure is null ? 0 : message.Alerts.Length);
        _error = failure?.Reason;
        return failure;
    }
}
