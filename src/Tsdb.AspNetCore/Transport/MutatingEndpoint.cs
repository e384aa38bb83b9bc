namespace Tsdb.AspNetCore.Transport;

/// <summary>Marks endpoints that change state, which need CSRF protection. See <see cref="CsrfGuard"/>.</summary>
internal sealed class MutatingEndpoint
{
    public static MutatingEndpoint Instance { get; } = new();
}
