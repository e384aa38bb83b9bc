using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Dashboards;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Schema;
using Tsdb.Storage.State;

namespace Tsdb.AspNetCore.Endpoints.Dashboards;

/// <summary><c>/api/v1/dashboards</c>: a tenant's dashboards, those from files, and the built-in ones.</summary>
internal sealed class DashboardEndpoints(IDatabaseHost host, DashboardStore store, DashboardFiles files) : IEndpoint
{
    private const string Root = "/api/v1/dashboards";
    private const string Tag = "Dashboards";
    private const string Version = "version";
    private const string Durable = "The change is durable and replicated before the response.";

    private static readonly DocumentedBody Body = new(["application/json"], "A dashboard in this server's format or in Grafana's.");

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(Root, ListAsync).WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
            .Documented(Tag, "Lists the dashboards", "Includes built-in dashboards and those from files. Each invalid file is reported as a warning.");
        Changes(routes.MapPost(Root, CreateAsync)).WithBody(Body)
            .Documented(Tag, "Creates a dashboard", $"Its ID derives from its title. {Durable}");
        routes.MapGet(Root + "/{id}", GetAsync).WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
            .Documented(Tag, "Returns a dashboard", "Always in this server's format.");
        Changes(routes.MapPut(Root + "/{id}", PutAsync)).WithBody(Body).Documented(
            Tag,
            "Creates or replaces a dashboard",
            $"Fails with 409 if another version is stored. {Durable}",
            new DocumentedParameter(Version, "The version to replace. Omit it to create the dashboard."));
        Changes(routes.MapDelete(Root + "/{id}", DeleteAsync)).WithStatuses(StatusCodes.Status204NoContent).Documented(
            Tag,
            "Deletes a dashboard",
            $"Fails with 409 if another version is stored, and succeeds if none is. {Durable}",
            new DocumentedParameter(Version, "The version to delete.") { IsRequired = true });

        static IEndpointConventionBuilder Changes(IEndpointConventionBuilder endpoint) =>
            endpoint.WithMetadata(RoutePolicy.TenantDashboards, ErrorForm.Prometheus, MutatingEndpoint.Instance);
    }

    private static string IdOf(HttpContext context) => (string)context.Request.RouteValues["id"]!;

    private static string? VersionOf(HttpContext context) => context.Request.Query[Version].ToString() is { Length: > 0 } version ? version : null;

    private static async Task<DashboardDocument> ReadBodyAsync(HttpContext context)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
        {
            size.MaxRequestBodySize = DashboardDocument.MaxBytes;
        }

        byte[] body = await RequestBody.ReadForParsingAsync(context, factor: 10); // the text, the document's index and the result
        try
        {
            return DashboardDocument.Parse(body);
        }
        catch (DashboardException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"Invalid dashboard: {error.Message}");
        }
    }

    private static Task RespondAsync(HttpContext context, string id, string? version, DashboardDocument document) =>
        Envelope.WriteAsync(context, new DashboardResponse(id, version, document.Dashboard, document.Skipped), DashboardJson.Default.DashboardResponse);

    private ISchemaCatalog CatalogOf(HttpContext context) => host.For(context.Tenant()).Open.Data.Schema;

    private Task ListAsync(HttpContext context)
    {
        StaleData.MarkLoss(context, host.For(context.Tenant()), StateKind.Schema);
        List<DashboardSummary> summaries =
            [.. BuiltInDashboard.All.Select(builtIn => DashboardSummary.Of(builtIn.Id, builtIn.Document.Dashboard, builtIn.Metrics))];
        var warnings = new List<string>();
        foreach (DashboardEntry entry in DashboardStore.Read(CatalogOf(context)).Values)
        {
            Try(() => summaries.Add(DashboardSummary.Of(entry.Id, DashboardDocument.OfStored(entry.Id, entry.Json).Dashboard)));
        }

        Try(() =>
        {
            foreach (string id in files.List().Order(StringComparer.Ordinal))
            {
                Try(() => summaries.Add(DashboardSummary.Of(id, files.Read(id).Dashboard)));
            }
        });
        DashboardSummary[] sorted = [.. summaries.OrderBy(one => one.Title, StringComparer.OrdinalIgnoreCase).ThenBy(one => one.Id, StringComparer.Ordinal)];
        return Envelope.WriteAsync(context, sorted, DashboardJson.Default.Dashboards, warnings);

        void Try(Action read)
        {
            try
            {
                read();
            }
            catch (DashboardException error)
            {
                warnings.Add(error.Message);
            }
        }
    }

    private Task GetAsync(HttpContext context)
    {
        try
        {
            return RespondWithAsync(context, IdOf(context));
        }
        catch (DashboardException error)
        {
            throw new RequestException(StatusCodes.Status422UnprocessableEntity, error.Message);
        }
    }

    private Task RespondWithAsync(HttpContext context, string id)
    {
        if (FindReadOnly(id) is { } document)
        {
            return RespondAsync(context, id, version: null, document);
        }

        StaleData.MarkLoss(context, host.For(context.Tenant()), StateKind.Schema);
        return DashboardStore.Read(CatalogOf(context)).GetValueOrDefault(id) is { } entry
            ? RespondAsync(context, id, DashboardStore.VersionOf(entry), DashboardDocument.OfStored(id, entry.Json))
            : throw new RequestException(StatusCodes.Status404NotFound, $"The dashboard {id} does not exist.");
    }

    private DashboardDocument? FindReadOnly(string id) => id.StartsWith(DashboardFiles.IdPrefix, StringComparison.Ordinal) && files.List().Contains(id)
        ? files.Read(id)
        : BuiltInDashboard.All.FirstOrDefault(builtIn => builtIn.Id == id)?.Document;

    private async Task CreateAsync(HttpContext context)
    {
        DashboardDocument document = await ReadBodyAsync(context);
        DashboardEntry entry = await store.CreateAsync(CatalogOf(context), document, context.RequestAborted);
        await RespondAsync(context, entry.Id, DashboardStore.VersionOf(entry), document);
    }

    private async Task PutAsync(HttpContext context)
    {
        DashboardDocument document = await ReadBodyAsync(context);
        DashboardEntry entry = await store.PutAsync(CatalogOf(context), IdOf(context), VersionOf(context), document, context.RequestAborted);
        await RespondAsync(context, entry.Id, DashboardStore.VersionOf(entry), document);
    }

    private async Task DeleteAsync(HttpContext context)
    {
        string version = VersionOf(context) ?? throw RequestException.InvalidParameter(Version, "is required: GET returns it with the dashboard");
        await store.DeleteAsync(CatalogOf(context), IdOf(context), version, context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
