using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Http.Resilience;
using Microsoft.Extensions.Logging;
using Polly;
using Tsdb.Client.Errors;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;

namespace Tsdb.Client.Transport;

/// <summary>Sends requests with failover and retries. Each attempt tries every endpoint without delay, starting with the current one. Thread-safe.</summary>
internal sealed class Connection : IDisposable
{
    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(2);
    private static readonly ResiliencePropertyKey<Call> CallKey = new(nameof(Call));

    private readonly TsdbClientOptions _options;
    private readonly ILogger _logger;
    private readonly ClientTelemetry _telemetry;
    private readonly NodeCaller _caller;
    private readonly ResiliencePipeline<HttpResponseMessage> _retries;
    private int _current; // the index of the endpoint to try first
    private string? _readFailure;
    private string? _writeFailure; // separate, because a server with a full disk still serves reads

    public Connection(TsdbClientOptions options, ClientTelemetry telemetry, ILogger logger)
    {
        (_options, _telemetry, _logger, _caller) = (options, telemetry, logger, new NodeCaller(options));
        _retries = new ResiliencePipelineBuilder<HttpResponseMessage> { TimeProvider = options.TimeProvider }
            .AddRetry(new HttpRetryStrategyOptions // waits as Retry-After says, or else exponentially with jitter
            {
                MaxRetryAttempts = int.MaxValue,
                Delay = FirstRetryDelay,
                MaxDelay = MaxRetryDelay,
                ShouldHandle = attempt => new(attempt.Outcome.Exception is null or HttpRequestException && ShouldRetry(CallOf(attempt.Context))),
            })
            .Build();
    }

    /// <summary>The latest transient failure of a write; null once a write has succeeded since.</summary>
    public string? WriteFailure => Volatile.Read(ref _writeFailure);

    /// <summary>Returns the error of a streamed result that is incomplete.</summary>
    public static UnavailableException BrokenOff(ApiResponse response, Exception cause) =>
        new($"The result from {response.Endpoint} broke off, so rows are missing: {cause.Message}", FirstRetryDelay, cause);

    /// <summary>Returns the first response of the server itself that a retry would not change.</summary>
    /// <exception cref="UnavailableException">There was none within <see cref="TsdbClientOptions.RetryTimeout"/>.</exception>
    public Task<ApiResponse> SendAsync(ApiRequest request, CancellationToken cancellationToken) =>
        _telemetry.MeasureAsync(request, RetryAsync, cancellationToken);

    /// <summary>Reads more of a streamed result. It is not retried, since the rows so far would be repeated.</summary>
    /// <exception cref="UnavailableException">The result broke off.</exception>
    public async Task<T> ContinueAsync<T>(ApiResponse response, Func<CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        try
        {
            return await _caller.WatchAsync(response.Endpoint, _options.RequestTimeout, read, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (error is HttpRequestException or FormatException)
        {
            _telemetry.Failed(response.Endpoint);
            throw BrokenOff(response, error);
        }
    }

    public void Dispose() => _caller.Dispose();

    private static Call CallOf(ResilienceContext context) => context.Properties.GetValue(CallKey, null!);

    private static bool IsTransient(HttpResponseMessage message) => HttpClientResiliencePredicates.IsTransient(Outcome.FromResult(message));

    private static UnavailableException Unavailable(Call call) =>
        new($"The server is unavailable: {call.Failure}", call.RetryAfter ?? FirstRetryDelay, call.Cause);

    private string? ExchangeFailure(Call call, string? failure) =>
        Interlocked.Exchange(ref call.Request.IsWrite ? ref _writeFailure : ref _readFailure, failure);

    private bool ShouldRetry(Call call) =>
        call is { Response: null, Request.IsProbe: false }
        && _options.TimeProvider.GetElapsedTime(call.Started) + call.RetryAfter.GetValueOrDefault() < _options.RetryTimeout;

    private async Task<ApiResponse> RetryAsync(ApiRequest request, CancellationToken cancellationToken)
    {
        var call = new Call(request, _options.TimeProvider.GetTimestamp());
        ResilienceContext context = ResilienceContextPool.Shared.Get(cancellationToken);
        context.Properties.Set(CallKey, call);
        try
        {
            HttpResponseMessage message = await _retries.ExecuteAsync(TryEndpointsAsync, context).ConfigureAwait(false);
            if (call.Response?.Stream is null)
            {
                message.Dispose();
            }

            return call.Response ?? throw Unavailable(call);
        }
        catch (HttpRequestException)
        {
            throw Unavailable(call);
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    private async ValueTask<HttpResponseMessage> TryEndpointsAsync(ResilienceContext context)
    {
        Call call = CallOf(context);
        int count = _options.Endpoints.Count;
        for (int tried = 1, index = Volatile.Read(ref _current); ; tried++, index = (index + 1) % count)
        {
            HttpResponseMessage? message = await TryEndpointAsync(call, _options.Endpoints[index], context.CancellationToken).ConfigureAwait(false);
            if (call.Response is not null)
            {
                return message!;
            }

            Interlocked.CompareExchange(ref _current, (index + 1) % count, index);
            if (tried == count)
            {
                if (message is null)
                {
                    ExceptionDispatchInfo.Throw(call.Cause!);
                }

                return message;
            }

            message?.Dispose();
        }
    }

    // Records the outcome in the call. Returns null if the endpoint did not respond.
    private async Task<HttpResponseMessage?> TryEndpointAsync(Call call, Uri endpoint, CancellationToken cancellationToken)
    {
        HttpResponseMessage? message = null;
        try
        {
            message = await _caller.SendAsync(endpoint, call.Request, cancellationToken).ConfigureAwait(false);
            ApiResponse response = call.Request.Streams(message)
                ? new(endpoint, message.StatusCode, []) { Stream = await message.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false) }
                : new(endpoint, message.StatusCode, await message.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false));
            TsdbRequestException? error =
                !response.IsFromServer(call.Request, message) ? response.ToForeignError() : IsTransient(message) ? response.ToError() : null;

            // A query that used up its time would do so again, at every node.
            if (error is null || (error.ErrorType == "timeout" && !call.Request.IsWrite))
            {
                call.Response = response;
                if (ExchangeFailure(call, null) is not null)
                {
                    _logger.Recovered(endpoint);
                }

                return message;
            }

            call.Cause = error;
        }
        catch (HttpRequestException error)
        {
            call.Cause = error;
        }

        // The message of a TLS failure only refers to its inner exception.
        string reason = (call.Cause is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError, InnerException: { } inner }
            ? inner
            : call.Cause).Message;
        call.Failure = $"{endpoint}: {reason}";
        _telemetry.Failed(endpoint);
        call.RetryAfter = message is null ? null : RetryAfterHeader.Read(message, _options.TimeProvider.GetUtcNow());
        if (ExchangeFailure(call, call.Failure) is null)
        {
            _logger.Failing(call.Failure);
        }

        return message;
    }

    /// <summary>A request and the outcome of its latest attempt.</summary>
    private sealed record Call(ApiRequest Request, long Started)
    {
        /// <summary>The final response; null while there are only transient failures.</summary>
        public ApiResponse? Response { get; set; }

        public string? Failure { get; set; }

        public Exception? Cause { get; set; }

        public TimeSpan? RetryAfter { get; set; }
    }
}
