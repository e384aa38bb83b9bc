using System.Text.Json;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Import.Tables.Mapping;

namespace Tsdb.AspNetCore.Endpoints.Import;

/// <summary>The mapping that a table remembers, and the deletion with which <c>tsdb import</c> replaces rows.</summary>
internal sealed class StoredTableEndpoints(IDatabaseHost host) : IEndpoint
{
    private const string MappingPath = "/api/v1/import/table/mapping";
    private const int ParsingFactor = 8;

    private static readonly AcceptedParameters Accepted = new("db", "rp");
    private static readonly DocumentedParameter[] Parameters =
        [new("db", "The database. Default: none."), new(TableRequest.MeasurementParameter, "The measurement.") { IsRequired = true }];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(MappingPath, GetAsync).WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus, Accepted)
            .Documented("Write", "Returns the mapping of a table", "Later imports follow it. A table without one has an empty mapping.", Parameters);
        routes.MapPut(MappingPath, PutAsync).WithMetadata(RoutePolicy.TenantWrite, ErrorForm.Prometheus, Accepted, MutatingEndpoint.Instance)
            .Documented("Write", "Replaces the mapping of a table", "Stored rows do not change. Returns 412 if If-Match is not its ETag.", Parameters)
            .WithBody(new DocumentedBody(["application/json"], "The mapping.", SavedMapping.Empty.ToJson()))
            .WithStatuses(StatusCodes.Status204NoContent, StatusCodes.Status400BadRequest, StatusCodes.Status412PreconditionFailed);
        routes.MapDelete(MappingPath, context => SaveAsync(context, json: null))
            .WithMetadata(RoutePolicy.TenantWrite, ErrorForm.Prometheus, Accepted, MutatingEndpoint.Instance)
            .Documented("Write", "Forgets the mapping of a table", "Stored tags and fields keep their roles.", Parameters)
            .WithStatuses(StatusCodes.Status204NoContent, StatusCodes.Status400BadRequest);
        routes.MapPost("/api/v1/import/table/delete", DeleteRowsAsync)
            .WithMetadata(RoutePolicy.TenantDeletion, ErrorForm.Prometheus, Accepted, MutatingEndpoint.Instance)
            .Documented(
                "Write",
                "Deletes the rows that an import replaces",
                "Those in a time range whose tags have the listed values, or any for null. Tags that are not listed must be absent.",
                [.. Parameters, new("rp", "The retention policy. Default: that of the database.")])
            .WithBody(new DocumentedBody(["application/json"], "The rows.", """{"minTimeNs":"0","maxTimeNs":"1000","tags":{"room":["attic"]}}"""))
            .WithStatuses(StatusCodes.Status204NoContent, StatusCodes.Status400BadRequest);
    }

    private static Task<string> ReadBodyAsync(HttpContext context) => RequestBody.ReadTextAsync(context, ParsingFactor);

    private ImportedTable TableOf(HttpContext context)
    {
        var parameters = RequestParameters.Of(context);
        return new ImportedTable(host.For(context).Open, parameters.Find("db"), parameters.Find("rp"), parameters.Text(TableRequest.MeasurementParameter))
        {
            OnDelete = (range, condition) => AuditLog.AddDeletion(context, range, condition),
        };
    }

    private Task GetAsync(HttpContext context)
    {
        string? json = TableOf(context).ReadMapping();
        context.Response.Headers.ETag = SavedMapping.TagOf(json);
        context.Response.ContentType = "application/json";
        return context.Response.WriteAsync(json ?? SavedMapping.Empty.ToJson(), context.RequestAborted);
    }

    private async Task PutAsync(HttpContext context)
    {
        var mapping = SavedMapping.Parse(await ReadBodyAsync(context));
        TableRequest.Read(mapping.Options.GetValueOrDefault, RequestParameters.Of(context).Text(TableRequest.MeasurementParameter), receivedNs: 0);
        await SaveAsync(context, mapping.ToJson());
    }

    private async Task SaveAsync(HttpContext context, string? json)
    {
        ImportedTable table = TableOf(context);
        string? present;
        do
        {
            present = table.ReadMapping();
            if (context.Request.Headers.IfMatch is [var expected] && expected != SavedMapping.TagOf(present))
            {
                throw new RequestException(StatusCodes.Status412PreconditionFailed, "The mapping has changed since it was read.");
            }
        }
        while (present != json && !await table.TrySaveMappingAsync(present, json, context.RequestAborted));

        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    private async Task DeleteRowsAsync(HttpContext context)
    {
        RowSelection? rows;
        try
        {
            rows = JsonSerializer.Deserialize(await ReadBodyAsync(context), MappingJson.Default.RowSelection);
        }
        catch (JsonException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"The body does not describe rows: {error.Message}");
        }

        await TableOf(context).DeleteAsync(rows ?? throw new RequestException(StatusCodes.Status400BadRequest, "The body is null."), context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
