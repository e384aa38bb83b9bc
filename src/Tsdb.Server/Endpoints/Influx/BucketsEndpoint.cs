using System.Security.Cryptography;
using System.Text.Json;
using Tsdb.Server.Access;
using Tsdb.Server.Clustering;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;
using Tsdb.Storage.Databases;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary><c>/api/v2/buckets</c>: lists the buckets that were written to or created, in InfluxDB 2's format.</summary>
/// <remarks>A write creates its bucket implicitly, so a lookup by name always succeeds.</remarks>
internal sealed class BucketsEndpoint(DatabaseHost host, IClusterHost cluster) : IEndpoint
{
    private const string Path = "/api/v2/buckets";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(Path, ListAsync)
            .WithMetadata(RoutePolicy.TenantRead, InfluxErrorForm.V2)
            .Documented(
                "Influx",
                "Lists buckets",
                "Those that were written to or created. One that is asked for by name is always there: writing to it creates it.",
                new DocumentedParameter("name", "The one bucket to return."),
                new DocumentedParameter("org", "Accepted and ignored."),
                new DocumentedParameter("orgID", "Returned as the organization of each bucket."));
        routes.MapPost(Path, CreateAsync)
            .WithMetadata(RoutePolicy.TenantWrite, InfluxErrorForm.V2, ChangingEndpoint.Instance)
            .Documented("Influx", "Creates a bucket", "Its name is remembered; retention rules are ignored: the setting Storage:Retention counts.")
            .WithBody(new DocumentedBody(["application/json"], "The bucket.", "{\"name\":\"telegraf\"}"))
            .WithStatuses(StatusCodes.Status201Created, StatusCodes.Status400BadRequest);
    }

    private async Task ListAsync(HttpContext context)
    {
        DatabaseNames databases = host.For(context).Databases;
        string? name = context.Request.Query["name"];
        string[] names = string.IsNullOrEmpty(name) ? [.. databases.All.Order(StringComparer.Ordinal)] : [name];
        context.Response.ContentType = "application/json";
        var output = new JsonOutput(context.Response);
        output.Raw("{\"links\":{\"self\":\"/api/v2/buckets\"},\"buckets\":["u8);
        for (int i = 0; i < names.Length; i++)
        {
            output.Raw(i == 0 ? ""u8 : ","u8);
            Write(output, names[i], InfluxIdentity.OrganizationId(context.Request));
        }

        output.Raw("]}\n"u8);
        await output.EndAsync(context.RequestAborted);
    }

    private async Task CreateAsync(HttpContext context)
    {
        string? name;
        try
        {
            using JsonDocument body = await RequestBody.ReadJsonAsync(context);
            name = body.RootElement.ValueKind == JsonValueKind.Object && body.RootElement.TryGetProperty("name", out JsonElement member)
                && member.ValueKind == JsonValueKind.String ? member.GetString() : null;
        }
        catch (JsonException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"The body is no JSON: {error.Message}");
        }

        if (string.IsNullOrEmpty(name))
        {
            throw new RequestException(StatusCodes.Status400BadRequest, "The body must be JSON with the bucket's name.");
        }

        await host.For(context).Databases.AddAsync(name);
        await cluster.ReplicateAsync(context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status201Created;
        context.Response.ContentType = "application/json";
        var output = new JsonOutput(context.Response);
        Write(output, name, InfluxIdentity.OrganizationId(context.Request));
        output.Raw("\n"u8);
        await output.EndAsync(context.RequestAborted);
    }

    private static void Write(JsonOutput output, string name, string organizationId)
    {
        output.Raw("{\"id\":"u8);
        output.Text(IdOf(name));
        output.Raw(",\"orgID\":"u8);
        output.Text(organizationId);
        output.Raw(",\"type\":\"user\",\"name\":"u8);
        output.Text(name);
        output.Raw(",\"retentionRules\":[],\"labels\":[]}"u8);
    }

    // Clients expect a stable ID of 16 hexadecimal digits.
    private static string IdOf(string name) => Convert.ToHexStringLower(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(name)))[..16];
}
