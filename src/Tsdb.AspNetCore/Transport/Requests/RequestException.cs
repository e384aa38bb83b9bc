namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>A client error, such as a bad parameter, an unknown encoding or a corrupt body.</summary>
/// <param name="status">The HTTP status.</param>
/// <param name="message">A human-readable message.</param>
/// <param name="retryAfter">The retry delay; null if a retry would not help.</param>
internal sealed class RequestException(int status, string message, TimeSpan? retryAfter = null) : Exception(message)
{
    public int Status { get; } = status;

    /// <summary>The retry delay; null if a retry would not help.</summary>
    public TimeSpan? RetryAfter { get; } = retryAfter;

    /// <summary>A parameter with a bad value, worded as Prometheus does.</summary>
    public static RequestException InvalidParameter(string name, string reason) =>
        new(StatusCodes.Status400BadRequest, $"invalid parameter \"{name}\": {reason}");
}
