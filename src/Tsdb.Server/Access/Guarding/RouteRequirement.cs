using Microsoft.AspNetCore.Authorization;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Lets a request pass whose token, or the lack of one, gives the right that its route needs.</summary>
internal sealed class RouteRequirement(Doors doors) : AuthorizationHandler<RouteRequirement>, IAuthorizationRequirement
{
    /// <inheritdoc/>
    protected override Task HandleRequirementAsync(AuthorizationHandlerContext context, RouteRequirement requirement)
    {
        var http = (HttpContext)context.Resource!;
        if (doors.Allows(http) || doors.MayMakeFirstToken(http))
        {
            context.Succeed(this);
        }

        return Task.CompletedTask;
    }
}
