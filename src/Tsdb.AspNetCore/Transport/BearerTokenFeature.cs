namespace Tsdb.AspNetCore.Transport;

/// <summary>Marks a page's request that has a valid token which the page set itself. A browser adds passwords and cookies, but no such token.</summary>
internal sealed class BearerTokenFeature
{
    public static BearerTokenFeature Instance { get; } = new();
}
