using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Errors;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary>Takes the place of <see cref="RulerEndpoints"/> while the ruler API is off, and tells how to turn it on.</summary>
internal sealed class DisabledRulerEndpoints : IEndpoint
{
    // Grafana recognizes a missing ruler by "page not found".
    private const string Message = "404 page not found: the ruler API is off. Start the server with --rules-api.";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        foreach (string pattern in (string[])["/config/v1/rules/{**group}", "/prometheus/config/v1/rules/{**group}"])
        {
            routes.Map(pattern, Reject).WithMetadata(RoutePolicy.AnyReader, ErrorForm.Plain).ExcludeFromDescription();
        }
    }

    private static Task Reject(HttpContext context) => ErrorForm.Plain.WriteAsync(context, new Failure(StatusCodes.Status404NotFound, "not_found", Message));
}
