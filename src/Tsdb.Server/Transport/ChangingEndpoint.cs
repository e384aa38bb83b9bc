namespace Tsdb.Server.Transport;

/// <summary>Marks endpoints that change state, which need CSRF protection. See <see cref="CsrfGuard"/>.</summary>
internal sealed class ChangingEndpoint
{
    public static ChangingEndpoint Instance { get; } = new();
}
