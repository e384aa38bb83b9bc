using System.Net;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.Configuration;

namespace Tsdb.AspNetCore.Transport;

/// <summary>CSRF protection: distinguishes cross-origin browser requests from those of the server's own pages and of non-browser clients. Immutable.</summary>
/// <remarks>
/// Browsers send <c>Origin</c> with every state-changing request, and pages cannot forge it. Matching the request's <c>Host</c> is not enough, because of DNS
/// rebinding. Unless the page has signed in, the host must also be a name that no website can have: see <see cref="IsOwnName"/>.
/// </remarks>
internal sealed class CsrfGuard
{
    // Nobody can register a name with one of the first endings. The last two belong to makers of routers and VPNs, who alone decide what they resolve to.
    private static readonly string[] PrivateDomains =
        [".localhost", ".internal", ".local", ".localdomain", ".home.arpa", ".lan", ".home", ".corp", ".fritz.box", ".ts.net"];

    private readonly HashSet<string> _names = new(StringComparer.OrdinalIgnoreCase) { Environment.MachineName, Dns.GetHostName() };
    private readonly HashSet<string> _trusted; // origins, and names with or without a port
    private readonly bool _isApplication;

    /// <summary>Collects the server's names.</summary>
    public CsrfGuard(EndpointOptions options)
    {
        _trusted = new HashSet<string>(options.Http.TrustedOrigins, StringComparer.OrdinalIgnoreCase);
        _isApplication = options.IsApplication;
        _names.UnionWith(_trusted.Select(WebOrigin.HostOf));
        if (options.ExternalUrl is { } external)
        {
            _names.Add(external.Host);
        }
    }

    /// <summary>Returns true if the origin is configured as trusted.</summary>
    public bool IsTrusted(string origin) =>
        _trusted.Count > 0 && (_trusted.Contains(origin) || (Uri.TryCreate(origin, UriKind.Absolute, out Uri? page) && _trusted.Contains(page.Authority)));

    /// <summary>Returns true for an IP address, for the machine's or a configured name, and for a name that no website can own, such as <c>nas</c>.</summary>
    public bool IsOwnName(string host)
    {
        string name = host.TrimEnd('.');
        return !name.Contains('.', StringComparison.Ordinal) || _names.Contains(name) || IPAddress.TryParse(name, out _) || HasPrivateDomain(name);
    }

    /// <summary>Returns the words that tell how to trust an origin or a host name. An application has the setting in its section, and no option.</summary>
    public string HowToTrust(string name) => _isApplication
        ? $"add {name} to {ConfigurationReader.KeyOf(HttpSettings.TrustedOrigins)}"
        : $"add {name} to {HttpSettings.TrustedOrigins.Key} ({HttpSettings.TrustedOrigins.Option} {name})";

    /// <summary>Throws unless the request is from a non-browser client, the server's own pages, or a trusted origin.</summary>
    /// <param name="request">The request.</param>
    /// <param name="action">The action to name in the error message.</param>
    /// <exception cref="RequestException">The request is cross-origin, or has the <see cref="ReadOnlyFeature"/>.</exception>
    public void Check(HttpRequest request, string action = "modify server state")
    {
        if (request.HttpContext.Features.Get<ReadOnlyFeature>() is { } readOnly)
        {
            throw Rejection(readOnly.Reason);
        }

        string origin = request.Headers.Origin.ToString();
        string site = request.Headers["Sec-Fetch-Site"].ToString(); // the relation between the page's origin and the target
        if (origin.Length == 0)
        {
            if (site is "cross-site" or "same-site")
            {
                throw Rejection($"Cross-origin request rejected: a request without an Origin header may not {action}.");
            }

            return;
        }

        if (IsTrusted(origin))
        {
            return;
        }

        if (!Uri.TryCreate(origin, UriKind.Absolute, out Uri? page))
        {
            throw Rejection($"Cross-origin request rejected: a page with an opaque origin (Origin: {origin}), such as a local file, may not {action}.");
        }

        bool isSameOrigin = site switch
        {
            "same-origin" => true,
            "" or "none" => IsAddressOf(request.Host, page) || request.Headers["X-Forwarded-Host"].Any(hosts => IsForwardedFor(hosts, page)),
            _ => false,
        };

        // A browser sends an application's credentials only to the host that they are for, so a page under a rebound name is anonymous.
        // The origin counts even with a token, because a proxy may add that to every request of a signed-in browser.
        bool isSignedIn = _isApplication
            ? request.HttpContext.User.Identity is { IsAuthenticated: true }
            : request.HttpContext.Features.Get<BearerTokenFeature>() is not null;
        if (!isSameOrigin || !(isSignedIn || IsOwnName(page.Host)))
        {
            string reason = isSameOrigin ? $"{page.Host} is not a known host name of this server" : "it is not this server's origin";
            throw Rejection($"Cross-origin request rejected: {origin} may not {action}, because {reason}. To allow it, {HowToTrust(origin)}.");
        }
    }

    private static bool HasPrivateDomain(string name) => Array.Exists(PrivateDomains, domain => name.EndsWith(domain, StringComparison.OrdinalIgnoreCase));

    private static RequestException Rejection(string message) => new(StatusCodes.Status403Forbidden, message);

    // Each proxy in a chain may append the Host that it received.
    private static bool IsForwardedFor(string? hosts, Uri page) =>
        hosts is not null && hosts.Split(',', StringSplitOptions.TrimEntries).Any(host => IsAddressOf(new HostString(host), page));

    // Behind a TLS-terminating proxy, a missing port is the default port of the page's scheme.
    private static bool IsAddressOf(HostString host, Uri page) =>
        host.HasValue && string.Equals(host.Host, page.Host, StringComparison.OrdinalIgnoreCase)
        && (host.Port ?? (page.IsDefaultPort ? page.Port : -1)) == page.Port;
}
