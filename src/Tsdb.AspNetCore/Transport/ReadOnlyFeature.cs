namespace Tsdb.AspNetCore.Transport;

/// <summary>Marks a request that may change nothing, even on a route such as <c>/query</c>, whose statements decide. See <see cref="CsrfGuard"/>.</summary>
/// <param name="Reason">The message with which a change is rejected.</param>
internal sealed record ReadOnlyFeature(string Reason);
