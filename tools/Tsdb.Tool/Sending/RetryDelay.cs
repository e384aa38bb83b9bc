namespace Tsdb.Tool.Sending;

/// <summary>How long to wait for a server that is busy.</summary>
internal static class RetryDelay
{
    private const int MaxSeconds = 30;

    /// <summary>Returns Retry-After if present, otherwise an exponential backoff: a full disk lasts longer than a write burst.</summary>
    /// <param name="response">The response.</param>
    /// <param name="attempt">The attempt number, from 1.</param>
    public static TimeSpan After(HttpResponseMessage response, int attempt) =>
        response.Headers.RetryAfter?.Delta ?? TimeSpan.FromSeconds(Math.Min(MaxSeconds, 1 << Math.Min(attempt - 1, 5)));
}
