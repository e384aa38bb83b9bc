using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Access.Guarding;

/// <summary>Logs admin requests: deletions, snapshots, and changes to the cluster, tokens and tenants.</summary>
internal sealed partial class AuditLog(IAccessPolicy access, ILoggerFactory logging)
{
    private readonly ILogger _logger = logging.CreateLogger("Tsdb.Server.Access.Guarding.AuditLog"); // operators filter by this documented category

    /// <summary>Serves a request that needs <see cref="AccessRights.Admin"/> and logs it, whatever the outcome.</summary>
    public async Task ServeAsync(HttpContext context, RequestDelegate next)
    {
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
            string target = $"{context.Request.Path} {string.Join(' ', RequestParameters.Describe(context))}".TrimEnd();
            LogCall(_logger, who, $"{context.Connection.RemoteIpAddress}", context.Request.Method, target, outcome);
        }
    }

    [LoggerMessage(1, LogLevel.Information, "{Who} at {Address}: {Method} {Target}: {Outcome}")]
    private static partial void LogCall(ILogger logger, string who, string address, string method, string target, string outcome);
}
