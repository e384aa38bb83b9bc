namespace Tsdb.AspNetCore.Configuration;

/// <summary>Reads a web origin, <c>https://tsdb.example</c>, or only its host and port, <c>tsdb.example</c>.</summary>
internal static class WebOrigin
{
    private const string SchemeEnd = "://";

    /// <summary>Parses an origin and normalizes it as browsers do, without path or default port; null for <c>none</c>.</summary>
    public static bool TryParse(string text, out string? origin)
    {
        origin = null;
        if (text.Equals("none", StringComparison.OrdinalIgnoreCase))
        {
            return true;
        }

        bool hasScheme = text.Contains(SchemeEnd, StringComparison.Ordinal);
        if (!Uri.TryCreate(hasScheme ? text : "http" + SchemeEnd + text, UriKind.Absolute, out Uri? url)
            || url.Host.Length == 0 || url.PathAndQuery.Length > 1 || url.UserInfo.Length > 0 || url.Fragment.Length > 0)
        {
            return false;
        }

        origin = hasScheme ? url.GetLeftPart(UriPartial.Authority) : url.Authority;
        return true;
    }

    /// <summary>Returns the host of a parsed origin: tsdb.example for <c>https://tsdb.example:8443</c>.</summary>
    public static string HostOf(string origin) => new Uri(origin.Contains(SchemeEnd, StringComparison.Ordinal) ? origin : "http" + SchemeEnd + origin).Host;
}
