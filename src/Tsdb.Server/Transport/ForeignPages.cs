using System.Net;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Transport;

/// <summary>
/// Tells requests that pages of other web sites make, through the browser of somebody who may reach this server, from those of its own pages and of programs.
/// Immutable.
/// </summary>
/// <remarks>
/// Browsers send <c>Origin</c> with whatever may change something, and no page can forge it. One that equals the request's <c>Host</c> proves little alone:
/// who owns a domain can have it lead to this machine once the page is loaded (DNS rebinding). So the host must also be a name of this server: an IP address,
/// <c>localhost</c>, the machine's name, or one from <see cref="Settings.HttpTrustedOrigins"/>.
/// </remarks>
internal sealed class ForeignPages
{
    private const string Localhost = "localhost";

    private readonly HashSet<string> _names = new(StringComparer.OrdinalIgnoreCase) { Localhost };
    private readonly HashSet<string> _trusted; // origins, and names with or without a port

    /// <summary>Learns the server's names.</summary>
    public ForeignPages(ServerOptions options)
    {
        _trusted = new HashSet<string>(options.Http.TrustedOrigins, StringComparer.OrdinalIgnoreCase);
        _names.UnionWith(_trusted);
        foreach (string name in new[] { Environment.MachineName, Dns.GetHostName() })
        {
            _names.Add(name);
            _names.Add(name + ".local"); // as machines find each other without a name server
        }
    }

    /// <summary>Whether the settings name the page's origin, whatever it is the origin of.</summary>
    public bool IsTrusted(string origin) =>
        _trusted.Count > 0 && (_trusted.Contains(origin) || (Uri.TryCreate(origin, UriKind.Absolute, out Uri? page) && _trusted.Contains(page.Authority)));

    /// <summary>Lets requests of programs and of the server's own pages pass.</summary>
    /// <param name="request">The request.</param>
    /// <param name="deed">What a foreign page is told that it may not do.</param>
    /// <exception cref="RequestException">A page of another web site made it.</exception>
    public void Refuse(HttpRequest request, string deed = "change anything")
    {
        string origin = request.Headers.Origin.ToString();
        string site = request.Headers["Sec-Fetch-Site"].ToString(); // how the page's origin relates to the address it called
        if (origin.Length == 0)
        {
            if (site is "cross-site" or "same-site")
            {
                throw Refusal($"A page of another web site may not {deed} here, least of all without saying where it is from (Origin).");
            }

            return;
        }

        if (IsTrusted(origin))
        {
            return;
        }

        if (!Uri.TryCreate(origin, UriKind.Absolute, out Uri? page))
        {
            throw Refusal($"A page that does not say where it is from (Origin: {origin}), such as one opened from a file, may not {deed} here.");
        }

        bool isCalledByItsOwnName = site switch
        {
            "same-origin" => true,
            "" or "none" => IsAddressOf(request.Host, page) || request.Headers["X-Forwarded-Host"].Any(hosts => IsForwardedFor(hosts, page)),
            _ => false,
        };
        if (!isCalledByItsOwnName || !IsOwnName(page.Host))
        {
            string reason = isCalledByItsOwnName ? $"{page.Host} is no name this server knows to be its own" : "it is not this server's";
            throw Refusal(
                $"The web page {origin} may not {deed} here, as {reason}. To allow it, set {Settings.HttpTrustedOrigins.Key} to {origin} " +
                $"({Settings.HttpTrustedOrigins.Option} {origin}).");
        }
    }

    private static RequestException Refusal(string message) => new(StatusCodes.Status403Forbidden, message);

    // A reverse proxy names the host it was called by, and each before it may have done so.
    private static bool IsForwardedFor(string? hosts, Uri page) =>
        hosts is not null && hosts.Split(',', StringSplitOptions.TrimEntries).Any(host => IsAddressOf(new HostString(host), page));

    // Behind a proxy that ends TLS, the missing port is the one of the page's scheme.
    private static bool IsAddressOf(HostString host, Uri page) =>
        host.HasValue && string.Equals(host.Host, page.Host, StringComparison.OrdinalIgnoreCase)
        && (host.Port ?? (page.IsDefaultPort ? page.Port : -1)) == page.Port;

    private bool IsOwnName(string host) =>
        _names.Contains(host) || IPAddress.TryParse(host, out _) || host.EndsWith("." + Localhost, StringComparison.OrdinalIgnoreCase);
}
