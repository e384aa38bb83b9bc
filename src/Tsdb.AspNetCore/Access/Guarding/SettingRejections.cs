using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Telemetry;

namespace Tsdb.AspNetCore.Access.Guarding;

/// <summary>Makes the errors for requests that only a setting can admit. Safe for concurrent use.</summary>
/// <remarks>
/// A sender gets 503, because Prometheus and Telegraf drop their samples after a 403 or 404. Telegraf does not print the body of a 503, so the reason is
/// logged here too.
/// </remarks>
internal sealed partial class SettingRejections(TimeProvider time, ILogger<SettingRejections> log)
{
    private const int MaxLoggedLength = 500;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    // One for each setting, so that a busy sender does not hide another's problem.
    private readonly LogThrottle[] _throttles = Array.ConvertAll(Enum.GetValues<MissingSetting>(), _ => new LogThrottle(time, TimeSpan.FromMinutes(1)));

    /// <summary>Returns the error for a request: 503 for a sender's write, and otherwise 403.</summary>
    public RequestException Reject(HttpContext context, MissingSetting setting, string message) =>
        IsSenderWrite(context) ? Postpone(context, setting, message) : new(StatusCodes.Status403Forbidden, message);

    /// <summary>Returns the error for a sender's write to a tenant that does not exist; null for any other request.</summary>
    /// <remarks>The tool and the .NET client, which send <see cref="TenantRequests.OwnHeader"/>, report a 404 to their user at once.</remarks>
    public RequestException? RejectTenant(HttpContext context, string message) =>
        IsSenderWrite(context) && !context.Request.Headers.ContainsKey(TenantRequests.OwnHeader) ? Postpone(context, MissingSetting.Tenant, message) : null;

    private static bool IsSenderWrite(HttpContext context) =>
        RoutePolicy.Of(context).Permission == AccessRights.Write && context.Request.Headers.Origin.Count == 0;

    private RequestException Postpone(HttpContext context, MissingSetting setting, string message)
    {
        if (_throttles[(int)setting].IsDue())
        {
            // The message quotes the request.
            string line = string.Concat(message.Take(MaxLoggedLength).Select(letter => char.IsControl(letter) ? ' ' : letter));
            LogRejected(log, context.Connection.RemoteIpAddress?.ToString() ?? "unix socket", line);
        }

        return new(StatusCodes.Status503ServiceUnavailable, message, RetryDelay);
    }

    [LoggerMessage(1, LogLevel.Warning, "Rejected a write from {Client} with status 503: {Reason} This is logged at most once a minute")]
    private static partial void LogRejected(ILogger logger, string client, string reason);
}
