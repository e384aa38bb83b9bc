using System.Buffers;
using System.Net;
using System.Text.Json;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules;
using Tsdb.Storage.Threads;

namespace Tsdb.Monitoring.Notifying;

/// <summary>Delivers the queues of one Alertmanager, with one request at a time and a backoff for each tenant. Safe for concurrent use.</summary>
internal sealed class AlertmanagerSender : IAlertDestination, IAsyncDisposable
{
    private static readonly Backoff Retry = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(10));
    private static readonly TimeSpan MaxDrain = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time;
    private readonly NotifierTelemetry _telemetry;
    private readonly Uri _url;
    private readonly TimeSpan _timeout;
    private readonly HttpMessageInvoker _client;
    private readonly Lock _gate = new(); // taken before that of the queue
    private readonly Dictionary<string, Task> _loops = []; // guarded by _gate; for each tenant that has queued alerts
    private readonly CancellationTokenSource _draining = new();
    private readonly CancellationTokenSource _stopping;
    private long _sent;
    private long _errors;

    public AlertmanagerSender(MonitoringServices services, NotifierTelemetry telemetry, AlertmanagerConfig config, Uri url)
    {
        (_time, _telemetry, _url, _timeout) = (services.Time, telemetry, url, config.Timeout);
        Name = HttpUrls.Redact(url);
        _client = config.Http.CreateClient(services);
        _stopping = new CancellationTokenSource(Timeout.InfiniteTimeSpan, _time);
    }

    /// <summary>Its URL without a password.</summary>
    public string Name { get; }

    public AlertQueue Queue { get; } = new();

    public int Queued => Queue.Counts.DefaultIfEmpty().Max();

    public long Sent => Interlocked.Read(ref _sent);

    public long Errors => Interlocked.Read(ref _errors);

    public void Add(QueuedAlert[] alerts)
    {
        lock (_gate)
        {
            foreach (IGrouping<string, QueuedAlert> own in alerts.GroupBy(alert => alert.Tenant))
            {
                _telemetry.Drop(Queue.Add(own), NameFor(own.Key), "its queue is full");
                string tenant = own.Key;
                if (!_loops.ContainsKey(tenant))
                {
                    _loops[tenant] = Task.Run(() => RunAsync(tenant));
                }
            }
        }
    }

    /// <summary>Sends what is queued until a request fails or the time is up, and stops.</summary>
    public async ValueTask DisposeAsync()
    {
        _stopping.CancelAfter(MaxDrain);
        Task loops;
        lock (_gate)
        {
            loops = Task.WhenAll(_loops.Values);
        }

        await _draining.CancelAsync().ConfigureAwait(false);
        await loops.ConfigureAwait(false);
        _telemetry.Drop(Queue.Counts.Sum(), Name, "it could not be reached before the shutdown");
        _client.Dispose();
        _draining.Dispose();
        _stopping.Dispose();
    }

    private static ReadOnlyMemory<byte> Encode(QueuedAlert[] batch)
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

        return body.WrittenMemory;
    }

    private string NameFor(string tenant) => tenant is "" ? Name : $"{Name} (tenant {tenant})";

    // Ends the tenant's loop under the lock, so that the next alert starts another.
    private QueuedAlert[] NextBatch(string tenant)
    {
        lock (_gate)
        {
            QueuedAlert[] batch = Queue.Peek(tenant);
            if (batch.Length == 0)
            {
                _loops.Remove(tenant);
            }

            return batch;
        }
    }

    private async Task RunAsync(string tenant)
    {
        int failures = 0;
        while (NextBatch(tenant) is [_, ..] batch)
        {
            bool isDraining = _draining.IsCancellationRequested;
            string? error = await SendAsync(batch).ConfigureAwait(false);
            Queue.Complete(batch, isRetried: error is not null);
            if (error is null)
            {
                if (failures > 0)
                {
                    _telemetry.Logger.Recovered(NameFor(tenant));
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
                _telemetry.Logger.Retrying(NameFor(tenant), error);
            }

            await Task.Delay(Retry.After(failures), _time, _draining.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Returns why the batch has to be sent again; null if it is done with.
    private async Task<string?> SendAsync(QueuedAlert[] batch)
    {
        using var timeout = new CancellationTokenSource(_timeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stopping.Token);
        Interlocked.Add(ref _sent, batch.Length);
        string? error;
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, _url) { Content = new ReadOnlyMemoryContent(Encode(batch)) };
            request.Content.Headers.ContentType = new("application/json");
            if (batch[0].Tenant is [_, ..] tenant)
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
                _telemetry.Drop(batch.Length, NameFor(batch[0].Tenant), error);
                error = null;
            }
        }
        catch (Exception failure)
        {
            error = HttpErrors.Describe(failure);
        }

        Interlocked.Add(ref _errors, batch.Length);
        return error;
    }
}
