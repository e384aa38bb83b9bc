using Microsoft.AspNetCore.Routing.Patterns;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Errors;

namespace Tsdb.AspNetCore.Endpoints.Operations;

/// <summary>Serves the web UI at <c>/</c> and its assets: the build of <c>Ui</c>, or the plain page in <c>wwwroot</c> if there is none.</summary>
internal sealed class WebPageEndpoints(EndpointOptions options) : IEndpoint
{
    private const string Built = "page/";
    private const string Plain = "wwwroot/";
    private const string Index = "index.html";

    private static readonly bool IsBuilt = WebPageFile.Resources.Contains(Built + Index);
    private static readonly RoutePolicy Policy = RoutePolicy.AnyReader with { HasSignInForm = IsBuilt };

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        MapGet("/", ServePageAsync);
        MapGet("/graph", RedirectToPage); // the target of Grafana's "View in Prometheus"
        foreach (string page in new[] { "targets", "rules", "alerts" }) // bookmarks and runbooks link to these pages of Prometheus
        {
            MapGet($"/{page}", context => Redirect(context, $"?page={page}"));
        }

        // The page of Prometheus 3 shares its path with InfluxQL. A route of its own needs neither a tenant nor an open database.
        routes.Map(RoutePatternFactory.Parse("/query", null, new RouteValueDictionary { ["link"] = new PrometheusLink() }), RedirectToPage)
            .WithOrder(-1)
            .ExcludeFromDescription()
            .WithMetadata(new HttpMethodMetadata([HttpMethods.Get]), Policy, ErrorForm.Plain);
        foreach (string directory in new[] { Built, Plain })
        {
            foreach (string resource in WebPageFile.Resources.Where(name => name.StartsWith(directory, StringComparison.Ordinal) && name != directory + Index))
            {
                MapGet($"/{resource[directory.Length..]}", new WebPageFile(resource).RespondAsync);
            }
        }

        void MapGet(string path, RequestDelegate handler) =>
            routes.MapGet(path, handler).ExcludeFromDescription().WithMetadata(Policy, ErrorForm.Plain);
    }

    private static Task RedirectToPage(HttpContext context)
    {
        IQueryCollection link = context.Request.Query;
        return Redirect(context, $"{PrometheusLink.Queries(link) + (IsBuilt ? PrometheusLink.Settings(link) : default)}");
    }

    // The page is the parent of each link. Redirects are relative, because a proxy may have removed a prefix.
    private static Task Redirect(HttpContext context, string query)
    {
        context.Response.Redirect((context.Request.Path.Value!.EndsWith('/') ? "../" : "./") + query);
        return Task.CompletedTask;
    }

    private Task ServePageAsync(HttpContext context)
    {
        // The page uses relative URLs, so a path prefix needs a trailing slash.
        if (context.Request.Path.Value?.EndsWith('/') != true)
        {
            string path = (context.Request.PathBase + context.Request.Path).ToUriComponent();
            context.Response.Redirect($".{path[Math.Max(0, path.LastIndexOf('/'))..]}/{context.Request.QueryString}");
            return Task.CompletedTask;
        }

        // The page displays untrusted data such as label values, so only its own script may run, and Trusted Types block HTML injection. Chromium itself
        // creates style attributes when a user types over colored text.
        context.Response.Headers.ContentSecurityPolicy = "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; require-trusted-types-for 'script'; " +
            "style-src-attr 'unsafe-inline'";
        context.Response.Headers.CacheControl = "no-cache";
        context.Response.ContentType = "text/html; charset=utf-8";
        string page = new WebPageFile((IsBuilt ? Built : Plain) + Index).ReadText()
            .Replace("HOST_KIND", options.IsApplication ? "application" : "server", StringComparison.Ordinal);
        return context.Response.WriteAsync(page, context.RequestAborted);
    }
}
