using System.Diagnostics;
using Microsoft.AspNetCore.Http.Features;

namespace Tsdb.Server.Transport;

/// <summary>
/// Closes the connection when request headers time out, instead of Kestrel's 408: writers drop their data after a 408, but retry after a closed connection.
/// Stateless.
/// </summary>
internal sealed class HeaderTimeoutObserver : IObserver<KeyValuePair<string, object?>>
{
    private const string BadRequest = "Microsoft.AspNetCore.Server.Kestrel.BadRequest"; // raised before the response is written

    /// <summary>Subscribes for the lifetime of the server.</summary>
    public static void Subscribe(DiagnosticListener server) => server.Subscribe(new HeaderTimeoutObserver(), static name => name == BadRequest);

    /// <inheritdoc/>
    public void OnNext(KeyValuePair<string, object?> value)
    {
        // A response that has already started, as after a stalled body, must be delivered.
        if (value.Value is IFeatureCollection request
            && request.Get<IBadRequestExceptionFeature>()?.Error is BadHttpRequestException { StatusCode: StatusCodes.Status408RequestTimeout }
            && request.Get<IHttpResponseFeature>() is { HasStarted: false })
        {
            request.Get<IHttpRequestLifetimeFeature>()?.Abort();
        }
    }

    /// <inheritdoc/>
    public void OnError(Exception error)
    {
    }

    /// <inheritdoc/>
    public void OnCompleted()
    {
    }
}
