using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Time;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Access.Guarding;

/// <summary>Logs deletions, snapshots, and changes to the cluster, tokens and tenants.</summary>
internal sealed partial class AuditLog(IAccessPolicy access, ILoggerFactory logging)
{
    private readonly ILogger _logger = logging.CreateLogger("Tsdb.Server.Access.Guarding.AuditLog"); // operators filter by this documented category

    /// <summary>Returns true if all requests to a route are logged. Unknown routes are not.</summary>
    public static bool Covers(HttpContext context) => RoutePolicy.Of(context) is var policy
        && (policy.Permission == AccessRights.Admin || (HttpMethods.IsDelete(context.Request.Method) && policy != RoutePolicy.AnyReader));

    /// <summary>Adds to the entry of a request what it deletes, where its parameters do not say so.</summary>
    public static void AddDeletion(HttpContext context, TimeRange range, string condition) => context.Features.Get<Deletions>()?.Add(
        $"deletes [{condition}] from {Timestamps.ToText(range.MinTimeNs)} to {Timestamps.ToText(range.MaxTimeNs)}");

    /// <summary>Serves a request and logs it, whatever the outcome.</summary>
    public async Task ServeAsync(HttpContext context, RequestDelegate next)
    {
        var deletions = new Deletions();
        context.Features.Set(deletions);
        string outcome = "rejected or failed";
        try
        {
            await next(context);
            outcome = $"{context.Response.StatusCode}";
        }
        finally
        {
            string who = access.NameCaller(context) ?? "Anonymous client";
            who += context.Features.Get<Tenant>() is { IsDefault: false } tenant ? $" for tenant {tenant.Name}" : "";
            string target = $"{context.Request.Path} {string.Join(' ', RequestParameters.Describe(context).Concat(deletions))}".TrimEnd();
            LogCall(_logger, who, $"{context.Connection.RemoteIpAddress}", context.Request.Method, target, outcome);
        }
    }

    [LoggerMessage(1, LogLevel.Information, "{Who} at {Address}: {Method} {Target}: {Outcome}")]
    private static partial void LogCall(ILogger logger, string who, string address, string method, string target, string outcome);

    private sealed class Deletions : List<string>;
}
