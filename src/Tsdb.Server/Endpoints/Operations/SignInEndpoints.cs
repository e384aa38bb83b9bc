using Microsoft.AspNetCore.Authentication;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Transport;
using Tsdb.Server.Access.Guarding;

namespace Tsdb.Server.Endpoints.Operations;

/// <summary><c>/login</c> and <c>/logout</c>. With anonymous read access a browser is never challenged, so the user signs in here.</summary>
internal sealed class SignInEndpoints(BrowserSignIn browsers) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        if (browsers.IsEnabled)
        {
            routes.MapGet("/login", context => browsers.SendToProviderAsync(context, "/")).WithMetadata(RoutePolicy.Public).ExcludeFromDescription();
            routes.MapGet(ReturnLink.Route, ReturnLink.RedirectAsync).WithMetadata(RoutePolicy.Public).ExcludeFromDescription();
            routes.MapPost("/logout", SignOutAsync).WithMetadata(RoutePolicy.Public, ErrorForm.Prometheus, MutatingEndpoint.Instance).ExcludeFromDescription();
        }
    }

    private static async Task SignOutAsync(HttpContext context)
    {
        await context.SignOutAsync(BrowserSignIn.CookieScheme);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
