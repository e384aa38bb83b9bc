using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Endpoints.Documentation;

/// <summary>Builds the OpenAPI document from the endpoints' own documentation, <see cref="RecordSchemas"/> and <see cref="ApiDetails"/>.</summary>
internal static class OpenApiSetup
{
    /// <summary>The content type of forms.</summary>
    public const string FormType = "application/x-www-form-urlencoded";

    private const string Name = "v1";

    private static readonly Dictionary<string, string> PathParts = new()
    {
        ["silenceID"] = "The ID of the silence.",
        ["id"] = "The ID of a dashboard.",
        ["name"] = "The label name.",
        ["orgID"] = "The ID of the organization.",
        ["job"] = "The job label of all series in the group; base64url-encoded after job@base64.",
        ["labels"] = "Additional grouping labels, as NAME/VALUE/NAME/VALUE with unescaped slashes. May be empty.",
    };

    /// <summary>Adds the document's services. Response schemas are derived from the types of <paramref name="serializers"/>.</summary>
    public static void AddApiDocument(this IServiceCollection services, params JsonSerializerContext[] serializers) => services
        .AddOpenApi(Name, options => Configure(options, serializers))
        .ConfigureHttpJsonOptions(json =>
        {
            json.SerializerOptions.NumberHandling = JsonNumberHandling.Strict;
            Array.ForEach(serializers, json.SerializerOptions.TypeInfoResolverChain.Add);
        });

    /// <summary>Serves the document, which is generated on the first request.</summary>
    public static void MapApiDocument(this IEndpointRouteBuilder routes)
    {
        var document = new Lazy<Task<string>>(() => WriteAsync(routes.ServiceProvider));
        routes.MapGet($"/openapi/{Name}.json", async context =>
        {
            context.Response.ContentType = "application/json;charset=utf-8";
            await context.Response.WriteAsync(await document.Value, context.RequestAborted);
        }).WithMetadata(RoutePolicy.AnyReader);
    }

    private static void Configure(OpenApiOptions options, JsonSerializerContext[] serializers)
    {
        options.CreateSchemaReferenceId = _ => null; // RecordSchemas assigns the names
        options.AddDocumentTransformer(new RecordSchemas(serializers));
        options.AddDocumentTransformer((document, context, _) =>
        {
            // A relative URL, so that it works behind a reverse proxy.
            string prefix = context.ApplicationServices.GetRequiredService<ServerOptions>().Http.PathPrefix;
            document.Servers = [new OpenApiServer { Url = prefix.Length > 0 ? prefix : "/" }];
            document.Info = new OpenApiInfo
            {
                Title = "TsdbServer",
                Version = ProductVersion.Text,
                Description = "A time series database that ingests InfluxDB line protocol, Prometheus remote write and OTLP, and serves the Prometheus API.",
            };
            return Task.CompletedTask;
        });
        options.AddOperationTransformer(Describe);
    }

    private static async Task<string> WriteAsync(IServiceProvider services)
    {
        OpenApiDocument generated = await services.GetRequiredKeyedService<IOpenApiDocumentProvider>(Name).GetOpenApiDocumentAsync();
        JsonNode document = JsonNode.Parse(await generated.SerializeAsJsonAsync(OpenApiSpecVersion.OpenApi3_1))!;
        new ApiDetails().AddTo(document);
        return document.ToString();
    }

    private static Task Describe(OpenApiOperation operation, OpenApiOperationTransformerContext context, CancellationToken cancellationToken)
    {
        IList<object> metadata = context.Description.ActionDescriptor.EndpointMetadata;
        DocumentedBody? body = metadata.OfType<DocumentedBody>().FirstOrDefault();
        bool hasForm = context.Description.HttpMethod == HttpMethods.Post && body is null;
        if (metadata.OfType<EndpointDocumentation>().FirstOrDefault() is { Parameters.Count: > 0 } documentation)
        {
            if (hasForm)
            {
                operation.RequestBody = Form(documentation.Parameters);
            }
            else
            {
                operation.Parameters = [.. operation.Parameters ?? [], .. documentation.Parameters.Select(Parameter)];
            }
        }

        if (body is not null)
        {
            operation.RequestBody = Body(body);
        }

        AddPathParameters(operation, context.Description.RelativePath ?? "");
        AddTenant(operation, metadata);
        return Task.CompletedTask;
    }

    private static void AddTenant(OpenApiOperation operation, IList<object> metadata)
    {
        if (metadata.OfType<RoutePolicy>().Single().Scope == RouteScope.Tenant)
        {
            const string meaning = "The tenant, if the token does not determine it.";
            operation.Parameters =
            [
                .. operation.Parameters ?? [],
                new OpenApiParameter { Name = TenantRequests.Header, In = ParameterLocation.Header, Description = meaning, Schema = Text() },
                Parameter(new(TenantRequests.Parameter, $"Same as {TenantRequests.Header}, for clients that cannot send headers.")),
            ];
        }
    }

    // Handlers take the HttpContext, so the generator cannot infer their path parameters.
    private static void AddPathParameters(OpenApiOperation operation, string path)
    {
        string[] names = [.. path.Split('{').Skip(1).Select(part => part.Split('}')[0].TrimStart('*'))];
        if (names.Length == 0)
        {
            return;
        }

        operation.Parameters =
        [
            .. names.Where(name => operation.Parameters?.Any(parameter => parameter.Name == name) != true)
                .Select(name => new OpenApiParameter
                {
                    Name = name, In = ParameterLocation.Path, Description = PathParts.GetValueOrDefault(name), Required = true, Schema = Text(),
                }),
            .. operation.Parameters ?? [],
        ];
    }

    private static IOpenApiParameter Parameter(DocumentedParameter parameter) => new OpenApiParameter
    {
        Name = parameter.Name,
        In = ParameterLocation.Query,
        Description = parameter.Description,
        Required = parameter.IsRequired,
        Schema = Schema(parameter),
    };

    private static OpenApiRequestBody Form(IReadOnlyList<DocumentedParameter> parameters)
    {
        var schema = new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            Properties = parameters.ToDictionary(parameter => parameter.Name, IOpenApiSchema (parameter) => Schema(parameter)),
            Required = parameters.Where(parameter => parameter.IsRequired).Select(parameter => parameter.Name).ToHashSet(),
        };
        return new OpenApiRequestBody { Content = new Dictionary<string, IOpenApiMediaType> { [FormType] = new OpenApiMediaType { Schema = schema } } };
    }

    private static OpenApiRequestBody Body(DocumentedBody body) => new()
    {
        Required = true,
        Description = body.Description,
        Content = body.Types.ToDictionary(type => type, IOpenApiMediaType (_) => new OpenApiMediaType
        {
            Schema = body.Example is null ? new OpenApiSchema { Type = JsonSchemaType.String, Format = "binary" } : Text(),
            Example = body.Example is null ? null : JsonValue.Create(body.Example),
        }),
    };

    private static OpenApiSchema Schema(DocumentedParameter parameter) => parameter.IsRepeatable
        ? new OpenApiSchema { Type = JsonSchemaType.Array, Items = Text(), Description = parameter.Description }
        : new OpenApiSchema { Type = JsonSchemaType.String, Description = parameter.Description };

    private static OpenApiSchema Text() => new() { Type = JsonSchemaType.String };
}
