using Microsoft.AspNetCore.Authorization;
using Tsdb.AspNetCore.Access;

namespace Tsdb.AspNetCore.Application;

/// <summary>Lets a browser load the web UI of an application that accepts only bearer tokens. Its files contain no data, and it asks for the token.</summary>
/// <remarks>The routes of these files run the application's authorization themselves, so that any other outcome, such as a redirect, stays as it is.</remarks>
internal static class BearerSignIn
{
    /// <summary>Changes a route if it serves such a file. Must be its last convention.</summary>
    public static void Apply(EndpointBuilder route)
    {
        if (route.Metadata.OfType<RoutePolicy>().LastOrDefault() is not { HasSignInForm: true })
        {
            return;
        }

        RequestDelegate serve = route.RequestDelegate!;
        var anonymous = new AllowAnonymousAttribute();
        route.Metadata.Add(anonymous);
        route.RequestDelegate = async context =>
        {
            Endpoint marked = context.GetEndpoint()!;
            context.SetEndpoint(new Endpoint(serve, new(marked.Metadata.Where(item => !ReferenceEquals(item, anonymous))), marked.DisplayName));
            try
            {
                if (context.RequestServices.GetService<IAuthorizationPolicyProvider>() is not { } policies || await AdmitsAsync(context, policies))
                {
                    await serve(context);
                }
            }
            finally
            {
                context.SetEndpoint(marked);
            }
        };
    }

    private static async Task<bool> AdmitsAsync(HttpContext context, IAuthorizationPolicyProvider policies)
    {
        (HttpResponse response, Stream body, bool isAuthorized) = (context.Response, context.Response.Body, false);
        using var rejection = new MemoryStream();
        response.Body = rejection;
        try
        {
            await new AuthorizationMiddleware(Admit, policies).Invoke(context);
            await response.BodyWriter.FlushAsync(context.RequestAborted);
        }
        finally
        {
            response.Body = body;
        }

        if (response is { StatusCode: StatusCodes.Status401Unauthorized, Headers.Location: [] }
            && response.Headers.WWWAuthenticate.All(challenge => challenge!.StartsWith("Bearer", StringComparison.OrdinalIgnoreCase)))
        {
            (response.StatusCode, response.ContentLength, response.Headers.WWWAuthenticate) = (StatusCodes.Status200OK, null, default);
            return true;
        }

        if (!isAuthorized)
        {
            await body.WriteAsync(rejection.ToArray(), context.RequestAborted);
        }

        return isAuthorized;

        Task Admit(HttpContext _)
        {
            isAuthorized = true;
            return Task.CompletedTask;
        }
    }
}
