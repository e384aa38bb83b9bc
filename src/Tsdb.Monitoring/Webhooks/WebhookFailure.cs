using System.Net;
using System.Net.Sockets;
using Tsdb.Model.Time;

namespace Tsdb.Monitoring.Webhooks;

/// <summary>Why a request to a webhook failed.</summary>
/// <param name="Reason">Made only of codes, because response bodies and the messages of exceptions may quote the URL.</param>
/// <param name="IsRejection">True if the receiver blames the message.</param>
/// <param name="RetryAfter">The pause that the receiver asks for.</param>
internal sealed record WebhookFailure(string Reason, bool IsRejection = false, TimeSpan RetryAfter = default)
{
    // All alerts wait meanwhile, and some receivers state milliseconds.
    private const long MaxRetryAfterTicks = TimeSpan.TicksPerMinute;

    public static WebhookFailure Of(HttpResponseMessage response, DateTimeOffset now)
    {
        HttpStatusCode status = response.StatusCode;

        // ntfy names no time, and bans clients that keep trying.
        TimeSpan pause = RetryAfterHeader.Read(response, now) ?? TimeSpan.FromMinutes(status == HttpStatusCode.TooManyRequests ? 1 : 0);
        return new(
            $"HTTP status {(int)status} ({status})",
            status is HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge or HttpStatusCode.UnprocessableEntity,
            new TimeSpan(Math.Clamp(pause.Ticks, 0, MaxRetryAfterTicks)));
    }

    public static WebhookFailure Of(Exception error) => new(error switch
    {
        OperationCanceledException => "the request timed out",
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } => "the TLS handshake failed; check the receiver's certificate",
        _ when error.GetBaseException() is SocketException socket => $"the connection failed ({socket.SocketErrorCode})",
        HttpRequestException http => $"the request failed ({http.HttpRequestError})",
        _ => $"the request failed ({error.GetType().Name})",
    });
}
