using System.Buffers;
using System.Net;
using System.Text.Json;
using System.Threading.Channels;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules;
using Tsdb.Storage.Threads;

namespace Tsdb.Monitoring.Notifying;

/// <summary>Delivers the queue of one Alertmanager. Safe for concurrent use.</summary>
internal sealed class AlertmanagerSender : IAsyncDisposable
{
    private const int MaxBatch = 256;

    private static readonly Backoff Retry = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(10));
    private static readonly TimeSpan MaxDrain = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time;
    private readonly NotifierTelemetry _telemetry;
    private readonly Uri _url;
    private readonly TimeSpan _timeout;
    private readonly HttpMessageInvoker _client;
    private readonly Channel<bool> _added = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly CancellationTokenSource _draining = new();
    private readonly CancellationTokenSource _stopping;
    private readonly Task _loop;

    public AlertmanagerSender(MonitoringServices services, NotifierTelemetry telemetry, AlertmanagerConfig config, Uri url)
    {
        (_time, _telemetry, _url, _timeout) = (services.Time, telemetry, url, config.Timeout);
        Name = HttpUrls.Redact(url);
        _client = config.Http.CreateClient(services);
        _stopping = new CancellationTokenSource(Timeout.InfiniteTimeSpan, _time);
        _loop = Task.Run(RunAsync);
    }

    /// <summary>Its URL without a password.</summary>
    public string Name { get; }

    public AlertQueue Queue { get; } = new();

    public long Sent { get; private set; }

    public long Errors { get; private set; }

    public void Add(IEnumerable<QueuedAlert> alerts)
    {
        _telemetry.Drop(Queue.Add(alerts), Name, "its queue is full");
        _added.Writer.TryWrite(true);
    }

    /// <summary>Sends what is queued until a request fails or the time is up, and stops.</summary>
    public async ValueTask DisposeAsync()
    {
        _stopping.CancelAfter(MaxDrain);
        _added.Writer.TryComplete();
        await _draining.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        _telemetry.Drop(Queue.Count, Name, "it could not be reached before the shutdown");
        _client.Dispose();
        _draining.Dispose();
        _stopping.Dispose();
    }

    private static byte[] Encode(QueuedAlert[] batch)
    {
        var body = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(body))
        {
            json.WriteStartArray();
            foreach ((_, AlertNotification alert) in batch)
            {
                json.WriteStartObject();
                json.WriteStartObject("labels");
                foreach (Label label in alert.Labels)
                {
                    json.WriteString(label.Name, label.Value);
                }

                json.WriteEndObject();
                json.WriteStartObject("annotations");
                foreach ((string name, string text) in alert.Annotations)
                {
                    json.WriteString(name, text);
                }

                json.WriteEndObject();
                json.WriteString("startsAt", alert.StartsAt.UtcDateTime);
                json.WriteString("endsAt", alert.EndsAt.UtcDateTime);
                json.WriteString("generatorURL", alert.GeneratorUrl);
                json.WriteEndObject();
            }

            json.WriteEndArray();
        }

        return body.WrittenSpan.ToArray();
    }

    private async Task RunAsync()
    {
        int failures = 0;
        await foreach (bool _ in _added.Reader.ReadAllAsync().ConfigureAwait(false))
        {
            while (Queue.Peek(MaxBatch) is [_, ..] batch)
            {
                bool isDraining = _draining.IsCancellationRequested;
                string? error = await SendAsync(batch).ConfigureAwait(false);
                Queue.Complete(batch, isRetried: error is not null);
                if (error is null)
                {
                    if (failures > 0)
                    {
                        _telemetry.Logger.Recovered(Name);
                    }

                    failures = 0;
                    continue;
                }

                if (isDraining)
                {
                    return;
                }

                if (++failures == 1)
                {
                    _telemetry.Logger.Retrying(Name, error);
                }

                await Task.Delay(Retry.After(failures), _time, _draining.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    // Returns why the batch has to be sent again; null if it is done with.
    private async Task<string?> SendAsync(QueuedAlert[] batch)
    {
        using var timeout = new CancellationTokenSource(_timeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stopping.Token);
        Sent += batch.Length;
        string? error;
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, _url) { Content = new ByteArrayContent(Encode(batch)) };
            request.Content.Headers.ContentType = new("application/json");
            if (batch[0].Tenant is { } tenant)
            {
                request.Headers.Add("X-Scope-OrgID", tenant);
            }

            using HttpResponseMessage response = await _client.SendAsync(request, either.Token).ConfigureAwait(false);
            if (response.IsSuccessStatusCode)
            {
                return null;
            }

            // Only these blame the alerts. After a 400, Alertmanager has kept the valid ones.
            error = await HttpErrors.DescribeAsync(response, either.Token).ConfigureAwait(false);
            if (response.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge or HttpStatusCode.UnprocessableEntity)
            {
                _telemetry.Drop(batch.Length, Name, error);
                error = null;
            }
        }
        catch (Exception failure)
        {
            error = HttpErrors.Describe(failure);
        }

        Errors += batch.Length;
        return error;
    }
}
