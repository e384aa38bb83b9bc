namespace Tsdb.AspNetCore.Endpoints;

/// <summary>An endpoint, or a group of related endpoints. A singleton that serves requests concurrently.</summary>
internal interface IEndpoint
{
    /// <summary>Adds the endpoint's routes.</summary>
    void Map(IEndpointRouteBuilder routes);
}
