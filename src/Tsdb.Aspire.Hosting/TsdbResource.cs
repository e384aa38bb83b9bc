namespace Aspire.Hosting.ApplicationModel;

/// <summary>A container that runs TsdbServer.</summary>
/// <param name="name">The name of the resource and of its connection string.</param>
public sealed class TsdbResource(string name) : ContainerResource(name), IResourceWithConnectionString
{
    internal const string EndpointName = "http";

    /// <summary>The endpoint of the HTTP API, the web UI and OTLP over HTTP.</summary>
    public EndpointReference PrimaryEndpoint => field ??= new EndpointReference(this, EndpointName);

    /// <summary>The access token that clients send; null if the server accepts anonymous requests.</summary>
    public ParameterResource? TokenParameter { get; internal set; }

    /// <summary><c>Endpoint=URL</c>, followed by <c>;Token=TOKEN</c> if there is a token.</summary>
    public ReferenceExpression ConnectionStringExpression => TokenParameter is null
        ? ReferenceExpression.Create($"Endpoint={PrimaryEndpoint.Property(EndpointProperty.Url)}")
        : ReferenceExpression.Create($"Endpoint={PrimaryEndpoint.Property(EndpointProperty.Url)};Token={TokenParameter}");

    IEnumerable<KeyValuePair<string, ReferenceExpression>> IResourceWithConnectionString.GetConnectionProperties()
    {
        yield return new("Host", ReferenceExpression.Create($"{PrimaryEndpoint.Property(EndpointProperty.Host)}"));
        yield return new("Port", ReferenceExpression.Create($"{PrimaryEndpoint.Property(EndpointProperty.Port)}"));
        yield return new("Uri", ReferenceExpression.Create($"{PrimaryEndpoint.Property(EndpointProperty.Url)}"));
        if (TokenParameter is not null)
        {
            yield return new("Token", ReferenceExpression.Create($"{TokenParameter}"));
        }
    }
}
