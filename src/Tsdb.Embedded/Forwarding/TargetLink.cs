using Tsdb.Storage.Threads;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Delivers batches in requests that suit the link, and decides when to try again after a failure. Not thread-safe.</summary>
internal sealed class TargetLink(TargetClient client, ForwardReport report, TimeProvider time, Random random)
{
    /// <summary>The size of the first request, before compression.</summary>
    public const int FirstRequestBytes = 128 << 10;

    private const int MinRequestBytes = 1 << 10;
    private const int MaxRequestBytes = 2 << 20;

    // Current values wait for the request in flight, and a cut loses all of it.
    private static readonly TimeSpan FastRequest = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SlowRequest = TimeSpan.FromSeconds(3);
    private static readonly Backoff Retry = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(60));

    private int _ceilingBytes = MaxRequestBytes;
    private int _failures;
    private long _failedAt;
    private TimeSpan _pause;

    /// <summary>The size of the next request, before compression.</summary>
    public int RequestBytes { get; private set; } = FirstRequestBytes;

    public bool IsFailing => _failures > 0;

    /// <summary>True while the pause after a failure lasts.</summary>
    public bool IsPaused => IsFailing && time.GetElapsedTime(_failedAt) < _pause;

    /// <summary>Sends the remaining lines of a batch. Returns false at the first failure.</summary>
    public async Task<bool> TrySendAsync(EncodedBatch batch, CancellationToken cancellationToken)
    {
        while (!batch.IsDone)
        {
            ForwardRequest request = batch.Cut(RequestBytes);
            long started = time.GetTimestamp();
            TargetResponse response = await client.PostAsync(request, cancellationToken).ConfigureAwait(false);
            Adapt(request, response, time.GetElapsedTime(started));
            if (response.Error is null)
            {
                _failures = 0;
                report.Deliver(request, response.Rejection);
                batch.Advance(request);
            }
            else if (!response.IsTooLarge || request.Lines == 1 || request.TextBytes <= MinRequestBytes)
            {
                (_failedAt, _pause) = (time.GetTimestamp(), Retry.After(++_failures) * (0.5 + (random.NextDouble() / 2)));
                report.Fail(response.Error);
                return false;
            }
        }

        return true;
    }

    private void Adapt(ForwardRequest request, TargetResponse response, TimeSpan duration)
    {
        if (response.IsTooLarge && request.Lines > 1)
        {
            RequestBytes = _ceilingBytes = Math.Max(MinRequestBytes, request.TextBytes / 2);
        }
        else if (response.WasInterrupted || (duration > SlowRequest && request.TextBytes > RequestBytes / 2))
        {
            RequestBytes = Math.Max(MinRequestBytes, RequestBytes / 2);
        }
        else if (response.Error is null && duration < FastRequest && request.TextBytes > RequestBytes / 4)
        {
            RequestBytes = Math.Min(2 * RequestBytes, _ceilingBytes);
        }
    }
}
