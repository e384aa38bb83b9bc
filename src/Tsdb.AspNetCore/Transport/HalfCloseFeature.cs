namespace Tsdb.AspNetCore.Transport;

/// <summary>Is on a connection whose requests go on for a while after the client has stopped sending, because it may still wait for the response.</summary>
/// <param name="Closed">Is canceled as soon as the client has half-closed or closed the connection.</param>
internal sealed record HalfCloseFeature(CancellationToken Closed)
{
    /// <summary>Takes a half-close for a disconnect, until the result is disposed. Call this once the body is read.</summary>
    public static CancellationTokenRegistration AbortAtOnce(HttpContext context) =>
        context.Features.Get<HalfCloseFeature>()?.Closed.Register(context.Abort) ?? default;
}
