using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Tsdb.Client.Transport;

/// <summary>The meter and the activity source of one client. It records per request, not per sample. Thread-safe.</summary>
internal sealed class ClientTelemetry : IDisposable
{
    public const string Name = "Tsdb.Client";

    private readonly ActivitySource _activities = new(Name);
    private readonly Meter _meter = new(Name);
    private readonly Histogram<double> _duration;
    private readonly Counter<long> _writes;
    private readonly Counter<long> _failures;
    private readonly TimeProvider _time;

    public ClientTelemetry(TimeProvider time)
    {
        _time = time;
        _duration = _meter.CreateHistogram(
            "db.client.operation.duration", "s", "Duration of requests, including retries.", tags: null,
            new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 60] });
        _writes = _meter.CreateCounter<long>("tsdb.client.writes", "{write}", "Samples and records that the server acknowledged or rejected.");
        _failures = _meter.CreateCounter<long>("tsdb.client.endpoint.failures", "{failure}", "Attempts that failed at an endpoint.");
    }

    public void ObserveBuffer(Func<long> count, Uri endpoint) => _meter.CreateObservableUpDownCounter(
        "tsdb.client.buffered", () => new Measurement<long>(count(), TagsOf(endpoint)), "{write}", "Samples and records that are unacknowledged.");

    public void Written(long count, long rejected)
    {
        _writes.Add(Math.Max(count - rejected, 0), new KeyValuePair<string, object?>("outcome", "acknowledged"));
        _writes.Add(rejected, new KeyValuePair<string, object?>("outcome", "rejected"));
    }

    public void Failed(Uri endpoint)
    {
        if (_failures.Enabled)
        {
            _failures.Add(1, TagsOf(endpoint));
        }
    }

    /// <summary>Sends a request, with a span and a duration if anything listens.</summary>
    public Task<ApiResponse> MeasureAsync(ApiRequest request, Func<ApiRequest, CancellationToken, Task<ApiResponse>> send, CancellationToken stop) =>
        _duration.Enabled || _activities.HasListeners() ? RecordAsync(request, send, stop) : send(request, stop);

    public void Dispose()
    {
        _meter.Dispose();
        _activities.Dispose();
    }

    private static TagList TagsOf(Uri endpoint) => new() { { "server.address", endpoint.Host }, { "server.port", endpoint.Port } };

    private async Task<ApiResponse> RecordAsync(ApiRequest request, Func<ApiRequest, CancellationToken, Task<ApiResponse>> send, CancellationToken stop)
    {
        long start = _time.GetTimestamp();
        using Activity? activity = _activities.StartActivity(request.Operation, ActivityKind.Client);
        (TagList tags, string? errorType) = (default, null);
        try
        {
            ApiResponse response = await send(request, stop).ConfigureAwait(false);
            (tags, errorType) = (TagsOf(response.Endpoint), (int)response.Status >= 400 ? $"{(int)response.Status}" : null);
            return response;
        }
        catch (Exception error)
        {
            errorType = error.GetType().FullName;
            throw;
        }
        finally
        {
            tags.Add("db.system.name", "tsdb");
            tags.Add("db.operation.name", request.Operation);
            if (errorType is not null)
            {
                tags.Add("error.type", errorType);
                activity?.SetStatus(ActivityStatusCode.Error);
            }

            _duration.Record(_time.GetElapsedTime(start).TotalSeconds, tags);
            activity?.SetTag("db.query.text", request.Query);
            foreach ((string key, object? value) in tags)
            {
                activity?.SetTag(key, value);
            }
        }
    }
}
